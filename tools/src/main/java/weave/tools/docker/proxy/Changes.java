package weave.tools.docker.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * What becomes of the few calls to Docker that are not just passed on. All of them may wait, for
 * Docker, too.
 */
public interface Changes {
    /**
     * Somebody wants a container made.
     *
     * @param name of the container; empty if Docker is to choose one
     * @param configuration as the client sends it; what is not understood stays as it is
     * @return what Docker gets
     * @throws ChangeException if it cannot be made; Docker is then not asked
     */
    ObjectNode creating(String name, ObjectNode configuration);

    /**
     * Docker has started a container; the client is answered when this returns.
     *
     * @param container its name or id, as the client has it
     * @throws ChangeException if it cannot be attached; the client is told so
     */
    void started(String container);

    /**
     * Somebody wants an image made of a container.
     *
     * @param configuration what the client wants to be different in it
     * @return what Docker gets
     * @throws ChangeException if it cannot be made
     */
    ObjectNode committing(String container, ObjectNode configuration);

    /** Docker tells of a container: what the client gets to see. */
    ObjectNode inspected(ObjectNode container);

    /**
     * Somebody wants a program run in a container.
     *
     * @param configuration as the client sends it
     * @return what Docker gets
     * @throws ChangeException if it cannot be run
     */
    ObjectNode executing(String container, ObjectNode configuration);
}
