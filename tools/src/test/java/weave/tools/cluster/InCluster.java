package weave.tools.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import weave.testkit.Alone;
import weave.testkit.Privileged;

/** Tests that take the shared {@link Cluster} as a parameter. They all run in one JVM. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Alone
@Privileged
@Tag("cluster")
@ExtendWith({Cluster.Resolver.class, DaemonPodHealth.class})
@interface InCluster {}
