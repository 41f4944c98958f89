package weave.bench.mesh;

import java.util.List;
import java.util.function.ToDoubleFunction;
import weave.bench.compare.Spread;

/**
 * The CPU time in which all peers together start and form a mesh, as members and with a password.
 *
 * @param ratio of the members' time to the other, round by round
 */
public record FormationFigures(
        int peers, Spread passwordSeconds, Spread memberSeconds, Spread ratio, List<Round> rounds) {
    /** The CPU time of two meshes with the same connections. */
    public record Round(double passwordSeconds, double memberSeconds) {}

    static FormationFigures of(int peers, List<Round> rounds) {
        return new FormationFigures(
                peers,
                spread(rounds, Round::passwordSeconds),
                spread(rounds, Round::memberSeconds),
                spread(rounds, round -> round.memberSeconds() / round.passwordSeconds()),
                List.copyOf(rounds));
    }

    private static Spread spread(List<Round> rounds, ToDoubleFunction<Round> figure) {
        return Spread.of(rounds.stream().mapToDouble(figure).toArray());
    }
}
