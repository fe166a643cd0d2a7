package io.belay.crash;

import static io.belay.fixture.Cluster.ALPHA;

import java.util.List;

/** The processes to which a {@link Circumstance} is applied, one of each kind. */
enum Component
{
    DRIVER("driver-" + TradingWorkload.HOST),
    NODE(ALPHA),
    COORDINATOR("c1"),
    READER("reader"),
    READ_SERVER("serve"),
    CLIENT("trader");

    /** Each of these has a disk of its own. The others store nothing. */
    static final List<Component> WITH_DISK = List.of(NODE, COORDINATOR, READER);

    final String serviceName;

    Component(final String serviceName)
    {
        this.serviceName = serviceName;
    }
}
