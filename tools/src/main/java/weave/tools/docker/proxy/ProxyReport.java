package weave.tools.docker.proxy;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;

/**
 * The proxy in front of Docker.
 *
 * @param addresses where it listens, as {@code DOCKER_HOST} has it
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record ProxyReport(List<String> addresses) {}
