package weave.tools.kubernetes.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import weave.linux.process.ProgramResult;
import weave.linux.process.ProgramResult.Ending;
import weave.linux.process.ProgramRun;

/**
 * Gets credentials from a kubeconfig's credential plugin, and caches them until they expire or the
 * API server rejects them. The plugin's output, on either stream, never appears in a message.
 */
final class ExecPlugin implements Credentials.Provider {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ExecPluginConfig config;
    private final Duration timeout;
    private final ReentrantLock running = new ReentrantLock();
    private final AtomicReference<Issued> cached = new AtomicReference<>();

    private record Issued(Credentials credentials, Instant expiry) {}

    ExecPlugin(ExecPluginConfig config, Duration timeout) {
        this.config = config;
        this.timeout = timeout;
    }

    @Override
    public Credentials get() throws IOException {
        try {
            running.lockInterruptibly();
            try {
                Issued issued = cached.get();
                if (issued == null || Instant.now().isAfter(issued.expiry())) {
                    issued = parse(run());
                    cached.set(issued);
                }
                return issued.credentials();
            } finally {
                running.unlock();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + config);
        }
    }

    @Override
    public void rejected(Credentials credentials) {
        cached.updateAndGet(issued ->
                issued != null && issued.credentials().equals(credentials) ? null : issued);
    }

    private byte[] run() throws IOException, InterruptedException {
        ProgramResult result = execute();
        if (result.ending() == Ending.TIMED_OUT) {
            throw new IOException(config + " timed out");
        }
        if (result.ending() == Ending.TOO_LONG) {
            throw new IOException(config + " failed: its output is too long");
        }
        if (result.status() != 0) {
            throw new IOException(
                    "%s failed: exit status %s; run it to see its messages"
                            .formatted(config, result.status()));
        }
        return result.outputBytes();
    }

    private ProgramResult execute() throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(config.command()).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().remove("WEAVE_PASSWORD");
        builder.environment().putAll(config.environment());
        try {
            return new ProgramRun(builder, timeout, CredentialSource.LENGTH_MAX).run();
        } catch (IOException e) {
            Throwable reason = e.getCause() == null ? e : e.getCause();
            String hint = config.installHint().isBlank() ? "" : "; " + config.installHint();
            throw new IOException(
                    ApiClient.oneLine("cannot start " + config + ": " + reason.getMessage() + hint),
                    e);
        }
    }

    /** The parsers' exceptions quote the output, so none is kept as a cause. */
    private Issued parse(byte[] output) throws IOException {
        try {
            JsonNode response = new JsonMapper().readTree(output);
            if (!response.path("apiVersion").asText("").equals(config.apiVersion())) {
                throw invalid("expected an ExecCredential of " + config.apiVersion());
            }
            String expiry = response.at("/status/expirationTimestamp").asText("");
            return new Issued(
                    credentials(response.path("status")),
                    expiry.isEmpty() ? Instant.MAX : OffsetDateTime.parse(expiry).toInstant());
        } catch (JsonProcessingException | CharConversionException _) {
            throw invalid("expected JSON");
        } catch (DateTimeParseException _) {
            throw invalid("expected an expirationTimestamp in RFC 3339 format");
        }
    }

    private Credentials credentials(JsonNode status) throws IOException {
        String token = status.path("token").asText("");
        String certificate = status.path("clientCertificateData").asText("");
        String key = status.path("clientKeyData").asText("");
        if (certificate.isEmpty() != key.isEmpty() || (token.isEmpty() && key.isEmpty())) {
            throw invalid("expected a token, or a certificate with its key");
        }
        return new Credentials(
                token.isEmpty() ? Optional.empty() : Optional.of(Credentials.checkedToken(token)),
                key.isEmpty()
                        ? Optional.empty()
                        : Optional.of(new Credentials.ClientCertificate(certificate, key)));
    }

    private IOException invalid(String reason) {
        return new IOException("invalid output from " + config + ": " + reason);
    }
}
