package weave.tools.docker.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Handles the Docker API calls that the proxy does not simply forward. Methods may block and call
 * Docker. Containers are identified by the name or ID that the client gave. An {@link
 * InterceptorException} becomes the client's response; a rejected request never reaches Docker.
 */
public interface Interceptor {
    /**
     * Called before a container is created.
     *
     * @param name empty if Docker will generate one
     * @param configuration the request's body; unknown fields must be preserved
     * @return the body to send to Docker
     */
    ObjectNode creating(String name, ObjectNode configuration);

    /** Called after Docker has started a container, and before the client gets the response. */
    void started(String container);

    /**
     * Called before a container is committed to an image.
     *
     * @param configuration the client's overrides for the image
     * @return the body to send to Docker
     */
    ObjectNode committing(String container, ObjectNode configuration);

    /** Returns the output of {@code docker inspect} that the client will see. */
    ObjectNode inspected(ObjectNode container);

    /**
     * Called before {@code docker exec} creates its process.
     *
     * @return the body to send to Docker
     */
    ObjectNode executing(String container, ObjectNode configuration);
}
