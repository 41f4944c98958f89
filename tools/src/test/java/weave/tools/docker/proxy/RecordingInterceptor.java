package weave.tools.docker.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Marks what it gets, refuses what is marked so, and keeps a list. */
final class RecordingInterceptor implements Interceptor {
    final List<String> calls = new CopyOnWriteArrayList<>();
    private final boolean isQuiet;

    /**
     * @param isQuiet whether nothing is changed
     */
    RecordingInterceptor(boolean isQuiet) {
        this.isQuiet = isQuiet;
    }

    @Override
    public ObjectNode creating(String name, ObjectNode configuration) {
        calls.add(("create " + name).strip());
        return changed(configuration);
    }

    @Override
    public void started(String container) {
        calls.add("started " + container);
        if (container.equals("bad")) {
            throw new InterceptorException("cannot attach bad", null);
        }
    }

    @Override
    public ObjectNode committing(String container, ObjectNode configuration) {
        calls.add("commit " + container);
        return changed(configuration);
    }

    @Override
    public ObjectNode inspected(ObjectNode container) {
        calls.add("inspected");
        return changed(container);
    }

    @Override
    public ObjectNode executing(String container, ObjectNode configuration) {
        calls.add("exec " + container);
        return changed(configuration);
    }

    private ObjectNode changed(ObjectNode object) {
        if (object.has("refuse")) {
            throw new InterceptorException("not\nthis", null);
        }
        if (object.has("fail")) {
            throw new IllegalStateException("a mistake");
        }
        return isQuiet ? object : object.put("changed", true);
    }
}
