package weave.tools;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import java.util.List;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** A test method of an end-to-end class, as JUnit finds it. */
record EndToEndCase(Class<?> testClass, String method) {
    /** All that match this expression of tags. */
    static List<EndToEndCase> tagged(String tags) {
        TestPlan plan =
                LauncherFactory.create()
                        .discover(
                                LauncherDiscoveryRequestBuilder.request()
                                        .selectors(selectPackage("weave.tools"))
                                        .filters(
                                                includeClassNamePatterns(".*IT"),
                                                TagFilter.includeTags(tags))
                                        .build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(test -> test.getSource().stream())
                .filter(MethodSource.class::isInstance)
                .map(MethodSource.class::cast)
                .map(source -> new EndToEndCase(source.getJavaClass(), source.getMethodName()))
                .toList();
    }

    /** The class as the scripts name it. */
    String path() {
        return testClass.getName().replace('.', '/') + ".java";
    }
}
