package weave.gossip.membership;

import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import weave.core.peer.PeerName;

/**
 * Signs an administrator's records. A change takes effect at once; report success only after {@link
 * Membership#saved}. Used on the control loop.
 */
public final class Administration {
    /** No host or token is added beyond this, which leaves room for revocations. */
    private static final int GROWTH_BYTES_MAX = RecordLog.BYTES_MAX - (1 << 20);

    /** The most forks and terms that a cut names. Only a hostile administrator has more. */
    private static final int HEADS_MAX = 256;

    private final Membership membership;
    private final RecordLog log;
    private final InstantSource clock;
    private final SigningKey own;

    /**
     * The terms of a token.
     *
     * @param addresses this host's, as {@code host[:port]}
     */
    public record TokenTerms(
            Duration lifetime,
            boolean isReusable,
            boolean isForAdministrator,
            List<String> addresses,
            Grant grant) {
        /** The terms of a token for permanent hosts without groups. */
        public TokenTerms(
                Duration lifetime,
                boolean isReusable,
                boolean isForAdministrator,
                List<String> addresses) {
            this(lifetime, isReusable, isForAdministrator, addresses, Grant.NONE);
        }
    }

    Administration(Membership membership, RecordLog log, InstantSource clock) {
        this.membership = membership;
        this.log = log;
        this.clock = clock;
        this.own = membership.identity().key();
    }

    public boolean isAdministrator() {
        return !roster().termsOf(own.publicKey()).isEmpty();
    }

    /** Refuses on any other host, and names the administrators. */
    public void requireAdministrator() throws MembershipException {
        term();
    }

    /**
     * @param random draws the token's id; its secret follows from this host's key
     */
    public JoinToken invite(TokenTerms terms, RandomGenerator random) throws MembershipException {
        JoinToken.requireUsable(terms.addresses());
        if (terms.isForAdministrator() && terms.grant().isEphemeral()) {
            throw new MembershipException("an ephemeral host cannot be an administrator");
        }
        requireRoom(terms.isForAdministrator());
        long id = random.nextLong(1, Long.MAX_VALUE);
        // Rounded up, because a record has whole seconds.
        Instant expires = clock.instant().plus(terms.lifetime()).plusNanos(999_999_999);
        append(
                new Statement.Invitation(
                        id,
                        expires,
                        terms.isReusable(),
                        terms.isForAdministrator(),
                        terms.grant()));
        return new JoinToken(log.founding().id(), id, secretOf(id), terms.addresses());
    }

    /** Ends a token of any administrator. It works until its issuer has received the record. */
    public void withdraw(IssuedToken token) throws MembershipException {
        append(new Statement.Withdrawal(token.id()));
    }

    public void promote(Member member) throws MembershipException {
        requireRoom(true);
        if (member.status() != Member.Status.MEMBER) {
            String why = member.isLive() ? "an administrator already" : "no member any more";
            throw new MembershipException(member.label() + " is " + why);
        }
        if (member.isEphemeral()) {
            throw new MembershipException(
                    member.label() + " is ephemeral; choose a permanent host");
        }
        append(member.certificate().certificate().as(true, 0));
    }

    public void demote(Member member) throws MembershipException {
        requireAnother(member, "demoted");
        List<Digest> terms = idsOf(roster().termsOf(member.key()).stream());
        if (terms.isEmpty()) {
            throw new MembershipException(member.label() + " is not an administrator");
        }
        adoptDocumentsOf(member);
        append(new Statement.Demotion(member.key(), lastRecordsOf(member), terms));
    }

    /** Revokes a key. What this host knows of its records and documents stays valid. */
    public void revoke(Member member) throws MembershipException {
        requireAnother(member, "revoked");
        if (isExpelled(member)) {
            throw new MembershipException(member.label() + " is revoked already");
        }
        adoptDocumentsOf(member);
        append(new Statement.Revocation(member.key(), lastRecordsOf(member)));
    }

    /**
     * Revokes an administrator's key, and voids its documents, and its records after an earlier
     * one.
     *
     * @param lastValid a record that the key has signed, or its certificate to void them all
     */
    public void revokeAfter(Member member, LogRecord lastValid) throws MembershipException {
        requireAnother(member, "revoked");
        boolean isCertificate =
                lastValid.statement() instanceof Statement.Certificate it
                        && it.key().equals(member.key());
        if (!isCertificate && !log.authorOf(lastValid).equals(member.key())) {
            throw new MembershipException(
                    "record " + lastValid.id().abbreviated() + " is not of " + member.label());
        }
        Stream<LogRecord> earlier =
                roster().records().stream()
                        .filter(it -> LogRecord.ORDER.compare(it, lastValid) <= 0);
        List<Digest> heads = headsOf(earlier, member);
        Set<LogRecord> kept = log.upTo(heads);
        for (LogRecord it = term(); !it.equals(log.founding()); it = log.termOf(it)) {
            if (log.authorOf(it).equals(member.key()) && !kept.contains(it)) {
                throw new MembershipException(
                        "that would void this host's own role; name record "
                                + it.id().abbreviated()
                                + " or a later one");
            }
        }
        append(new Statement.Revocation(member.key(), heads));
    }

    /**
     * Signs the next version of the network's policy.
     *
     * @param above a version that the new one exceeds, besides all that this host stores
     */
    public SignedDocument publishPolicy(byte[] body, long above) throws MembershipException {
        long floor = above < SignedDocument.VERSION_MAX ? Math.max(0, above) : 0;
        long last = membership.policy().map(SignedDocument::version).orElse(0L);
        return membership.publish(
                SignedDocument.Kind.POLICY, term().id(), Math.max(floor, last) + 1, body);
    }

    /** The ephemeral hosts, live or not, that this administrator must expire and then forget. */
    public List<Member> ephemeralHosts() {
        return membership.ephemeralHosts().keys().stream()
                .flatMap(key -> roster().member(key).stream())
                .filter(Member::isEphemeral)
                .toList();
    }

    /** Ends the membership of one of the {@link #ephemeralHosts}. */
    public void expire(Member member) throws MembershipException {
        membership.ephemeralHosts().expire(member.key());
    }

    /** Removes the last trace of one of the {@link #ephemeralHosts}. Its key stays invalid. */
    public void forget(Member member) throws MembershipException {
        // Only the list has recorded the use of a single-use token.
        Optional<IssuedToken> used =
                issued(member.certificate().certificate().token())
                        .filter(it -> !it.invitation().isReusable() && !it.isWithdrawn());
        if (used.isPresent()) {
            withdraw(used.get());
        }
        membership.ephemeralHosts().forget(member.key());
    }

    /**
     * Does what received documents ask of an administrator: it moves the departures of permanent
     * hosts into the log, and completes its own list of ephemeral hosts.
     */
    public void settle() throws MembershipException {
        if (!isAdministrator()) {
            return;
        }
        membership.ephemeralHosts().restore();
        for (MemberKey key : membership.documents().departed()) {
            Optional<Member> member =
                    roster().member(key)
                            .filter(it -> !it.isEphemeral() && !key.equals(own.publicKey()))
                            .filter(_ -> !roster().isRevoked(key));
            if (member.isPresent()) {
                adoptDocumentsOf(member.get());
                append(new Statement.Revocation(key, lastRecordsOf(member.get()), true));
            }
        }
    }

    /** Whether a proof from {@link JoinToken#prove} is of a token that this host has issued. */
    public boolean isProved(long token, byte[] message, byte[] proof) {
        return MessageDigest.isEqual(JoinToken.proof(secretOf(token), message), proof);
    }

    /** The proof for {@link JoinToken#isIssuer}, for a caller that has proved the token. */
    public byte[] proveIssuer(long token, byte[] transcript) {
        return JoinToken.issuerProof(secretOf(token), transcript);
    }

    /** Why a {@link #isProved proved} token does not admit a key; empty if it does. */
    public Optional<Refusal> check(long token, Applicant host) {
        MemberKey key = host.key();
        Optional<IssuedToken> issued = issued(token);
        Grant grant = issued.map(it -> it.invitation().grant()).orElse(Grant.NONE);
        Optional<Member> known = roster().member(key);
        if (known.isPresent()) {
            // A live member repeats a request whose answer was lost.
            boolean isRepeated = known.get().isLive() && known.get().name().equals(host.name());
            boolean givesOther = !grant.equals(Grant.NONE) && !grant.equals(known.get().grant());
            return refusalIf(!isRepeated, Refusal.KEY_REVOKED)
                    .or(() -> refusalIf(givesOther, Refusal.OTHER_GRANT));
        }
        if (roster().isRevoked(key)) {
            return Optional.of(Refusal.KEY_REVOKED);
        }
        if (issued.isEmpty()) {
            return Optional.of(Refusal.TOKEN_UNKNOWN);
        }
        return issued.get()
                .refusalAt(clock.instant())
                .or(() -> refusalIf(isNameTaken(host), Refusal.NAME_TAKEN))
                .or(() -> refusalIf(isOutdated(host, grant), Refusal.HOST_OUTDATED))
                .or(() -> refusalIf(!key.isSound(), Refusal.CERTIFICATE_INVALID))
                .or(() -> refusalIf(isFull(grant), Refusal.LOG_FULL));
    }

    /**
     * Issues the certificate for a token, or returns the one that the key has already.
     *
     * @throws MembershipException if {@link #check} refuses
     */
    public Credential admit(long token, Applicant host) throws MembershipException {
        MemberKey key = host.key();
        Optional<Refusal> refusal = check(token, host);
        if (refusal.isPresent()) {
            throw new MembershipException(refusal.get().text());
        }
        if (roster().member(key).isEmpty()) {
            certify(issued(token).orElseThrow().invitation(), host);
        }
        return membership.credentialOf(roster().member(key).orElseThrow());
    }

    /** Admits a host of this version that brings no departure. */
    public Credential admit(long token, MemberKey key, PeerName name, String nickName)
            throws MembershipException {
        return admit(token, new Applicant(key, name, nickName, true, Optional.empty()));
    }

    private void certify(Statement.Invitation terms, Applicant host) throws MembershipException {
        if (roster().holderOf(host.name()).isPresent()) {
            membership.mergeDocuments(host.departure().stream().toList());
            settle();
        }
        Statement.Certificate certificate =
                new Statement.Certificate(
                        host.key(),
                        host.name(),
                        NickNames.clean(host.nickName()),
                        terms.isForAdministrator(),
                        terms.token(),
                        host.knowsDocuments(),
                        terms.grant());
        if (terms.grant().isEphemeral()) {
            membership.ephemeralHosts().admit(term().id(), certificate, clock.instant());
        } else {
            append(certificate);
        }
    }

    /**
     * Certifies a key again, as an ordinary member, if this host has issued its certificate and has
     * lost the record. The key would otherwise be admitted, but could not be listed or revoked.
     *
     * @param credential one that {@link Membership#check} has accepted for the key
     */
    public void relist(MemberKey key, Credential credential) throws MembershipException {
        if (roster().member(key).isPresent()) {
            return;
        }
        LogRecord lost = credential.path().getLast();
        if (!lost.isEphemeral()
                && idsOf(roster().termsOf(own.publicKey()).stream()).contains(lost.term())) {
            append(lost.certificate().as(false, lost.certificate().token()));
        }
    }

    private boolean isExpelled(Member member) {
        return roster().member(member.key())
                .filter(it -> it.status() == Member.Status.REVOKED)
                .isPresent();
    }

    private boolean isNameTaken(Applicant host) {
        return roster().holderOf(host.name())
                .filter(holder ->
                        host.departure()
                                .filter(it -> membership.isDepartureOf(holder, it))
                                .isEmpty())
                .isPresent();
    }

    /** An older version would ignore its own groups, and admit ephemeral hosts for ever. */
    private boolean isOutdated(Applicant host, Grant grant) {
        return !host.knowsDocuments()
                && (!grant.equals(Grant.NONE) || !membership.documents().lists().isEmpty());
    }

    private boolean isFull(Grant grant) {
        return grant.isEphemeral()
                ? roster().termsOf(own.publicKey()).stream()
                        .map(LogRecord::id)
                        .anyMatch(membership.ephemeralHosts()::isFull)
                : log.bytes() > GROWTH_BYTES_MAX;
    }

    /** Signs again the documents that would be void once their author has lost its role. */
    private void adoptDocumentsOf(Member member) throws MembershipException {
        membership.ephemeralHosts().adopt(term().id(), member.key());
        Optional<SignedDocument> policy =
                membership.policy().filter(it -> it.author().equals(member.key()));
        // At the highest version it has no successor, and becomes void.
        if (policy.isPresent() && policy.get().version() < SignedDocument.VERSION_MAX) {
            publishPolicy(policy.get().body(), 0);
        }
    }

    private Roster roster() {
        return membership.roster();
    }

    private static Optional<Refusal> refusalIf(boolean condition, Refusal refusal) {
        return condition ? Optional.of(refusal) : Optional.empty();
    }

    private Optional<IssuedToken> issued(long token) {
        return roster().tokens().stream()
                .filter(it -> it.id() == token && it.issuer().equals(own.publicKey()))
                .findFirst();
    }

    private byte[] secretOf(long token) {
        byte[] secret = own.derive("weaved token secret", new FieldWriter().i64(token).toBytes());
        return Arrays.copyOf(secret, JoinToken.SECRET_LENGTH);
    }

    /** The certificate under which this host signs. */
    private LogRecord term() throws MembershipException {
        List<LogRecord> terms = roster().termsOf(own.publicKey());
        if (!terms.isEmpty()) {
            return terms.getFirst();
        }
        if (roster().member(own.publicKey()).isEmpty()) {
            throw new MembershipException(
                    "this host has not received the network's records yet; wait until `weave"
                            + " status connections` shows a member");
        }
        List<String> names =
                roster().administrators().stream()
                        .map(membership::renamed)
                        .map(Member::nickName)
                        .toList();
        if (names.isEmpty()) {
            throw new MembershipException(
                    "every administrator has left; see `weave invite --help` on --new-network");
        }
        throw new MembershipException(
                "this host is not an administrator; run the command on "
                        + String.join(" or ", names.subList(0, Math.min(3, names.size())))
                        + " (if no administrator is left, see --new-network in `weave invite"
                        + " --help`)");
    }

    private void requireAnother(Member member, String outcome) throws MembershipException {
        term();
        if (member.key().equals(own.publicKey())) {
            throw new MembershipException(
                    roster().administrators().size() == 1
                            ? "the last administrator cannot be "
                                    + outcome
                                    + "; promote another host, and run the command there"
                            : "a host can only be "
                                    + outcome
                                    + " by another; run the command on another administrator");
        }
    }

    private void requireRoom(boolean isForAdministrator) throws MembershipException {
        int generation = 0;
        for (LogRecord it = term(); !it.equals(log.founding()); it = log.termOf(it)) {
            generation++;
        }
        if (isForAdministrator && generation + 2 > Credential.LENGTH_MAX) {
            throw new MembershipException(
                    "too many generations of administrators; run the command on a senior one");
        }
        if (log.bytes() > GROWTH_BYTES_MAX) {
            throw new MembershipException(Refusal.LOG_FULL.text() + "; found a new network");
        }
    }

    private List<Digest> lastRecordsOf(Member member) {
        return headsOf(roster().records().stream(), member);
    }

    /** The ends of the chains that a member's records among the given ones form. */
    private List<Digest> headsOf(Stream<LogRecord> records, Member member) {
        Map<Digest, LogRecord> heads = new LinkedHashMap<>();
        records.filter(it -> it != log.founding() && log.authorOf(it).equals(member.key()))
                .forEach(it -> {
                    heads.remove(it.previous());
                    heads.put(it.id(), it);
                });
        return idsOf(heads.values().stream());
    }

    private static List<Digest> idsOf(Stream<LogRecord> records) {
        return records.limit(HEADS_MAX).map(LogRecord::id).toList();
    }

    private void append(Statement statement) throws MembershipException {
        LogRecord term = term();
        LogRecord previous = log.headsOf(term.id()).stream().max(LogRecord.ORDER).orElse(term);
        long next = Math.max(previous.clock() + 1, log.all().size());
        membership.merge(
                List.of(
                        LogRecord.sign(
                                own, term.id(), previous.id(), next, clock.instant(), statement)));
    }
}
