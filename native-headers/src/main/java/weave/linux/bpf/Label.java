package weave.linux.bpf;

/**
 * A jump target. Labels are told apart by identity, so a part of a program can be written several
 * times without its labels clashing.
 */
public final class Label {
    private final String name;

    /**
     * @param name for error messages only
     */
    public Label(String name) {
        this.name = name;
    }

    @Override
    public String toString() {
        return name;
    }
}
