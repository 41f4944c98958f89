# shellcheck shell=sh disable=SC2154 # `build` sets the version
# The rpm's scriptlets. They call the scripts of ../control, which `build` includes as functions, in
# dpkg's order and with its arguments. An upgrade runs the new pre, installs the new files, runs the old
# preun, removes the old files, and runs the old postun and the new posttrans. The daemon is replaced only
# in the last: until then the jars of both versions would be on its class path.

# Exists during an upgrade, and holds the new version. rpm tells neither postun the version nor, in older
# releases, posttrans that it upgrades.
upgrade=/run/weaved-rpm-upgrade
kept=/var/lib/weave/programs

# Presets replace its record of the unit's state.
deb_systemd_helper() { :; }

deb_systemd_invoke() {
    [ "$1" != start ] || systemctl --quiet is-enabled "$2" || return 0
    systemctl "$@"
}

rpm_pre() {
    rm -f $upgrade
    [ ! -e /usr/lib/weaved/bin/weaved ] || { mkdir -p /run && echo "$version" >$upgrade; }
}

rpm_preun() {
    if [ "$1" != 0 ]; then
        prerm upgrade
    else
        set -e
        prerm remove
        systemctl --quiet is-enabled weaved.service 2>/dev/null || touch $kept/disabled
        systemctl --quiet --no-reload disable weaved.service 2>/dev/null || true
    fi
}

rpm_postun() {
    if [ "$1" != 0 ]; then
        postrm upgrade "$(cat $upgrade 2>/dev/null)"
    else
        postrm remove
        # rpm has no purge, so the operator gets it as a command.
        print_purge >$kept/purge
        echo "weaved: the containers' network, configuration and state are kept; to remove them: sh $kept/purge" >&2
    fi
}

rpm_posttrans() {
    if [ -e $upgrade ]; then
        rm $upgrade
        postinst configure previous
    else
        [ -e $kept/disabled ] || systemctl --quiet --no-reload preset weaved.service 2>/dev/null || true
        postinst configure ''
    fi
}
