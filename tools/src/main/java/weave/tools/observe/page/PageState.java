package weave.tools.observe.page;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What the page shows, as a flat map of keys to small values. To be asked by one thread at a time.
 */
final class PageState {
    private static final double PERCENT = 100;
    private static final double TENTHS = 10;

    private final About about;
    private final Story story = new Story();
    private final ToldLinks links = new ToldLinks(story.hosts());
    private final Findings findings = new Findings(story);

    PageState(About about) {
        this.about = about;
    }

    /** Takes note of how things are, for what is told later. */
    void note(Known known) {
        story.follow(known);
        findings.follow(known);
    }

    /**
     * All that is told, in no order but that hosts come before what speaks of them.
     *
     * @param known with stock
     */
    Map<String, Object> tell(Known known) {
        story.follow(known);
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("self", self(known));
        for (HostBook.Seen host : story.hosts().all()) {
            state.put("host/" + host.name(), host(host));
        }
        new LinkValues(known, story, links.follow(known)).addTo(state);
        Containers.addTo(state, known);
        findings.follow(known).forEach((key, finding) -> state.put("finding/" + key, finding));
        story.news().addTo(state);
        return state;
    }

    private Values.Self self(Known known) {
        return new Values.Self(
                known.own().name().toString(),
                about.version(),
                known.own().encryption(),
                about.range(),
                about.domain(),
                about.bridge(),
                known.isReady(),
                about.sinceMillis());
    }

    private Values.Host host(HostBook.Seen host) {
        double percent = story.shares().of(host.name()) * PERCENT;
        return new Values.Host(
                host.id(),
                host.nickName(),
                host.weaved(),
                host.since(),
                host.gone(),
                Math.round(percent * TENTHS) / TENTHS);
    }
}
