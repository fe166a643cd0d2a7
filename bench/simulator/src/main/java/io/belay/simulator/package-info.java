/**
 * Whole clusters in one thread, by seed: the agents, histories and clocks of production over simulated time, network, disks,
 * clients and operators.
 * <p>
 * <b>One world.</b> {@code Schedule} draws the steps from the seed. Each is an {@code Act} with a seed of its
 * own, so that {@code Shrinker} may cut out any without changing what the others throw. {@code SimActs} does them to a
 * {@code SimWorld}: two or three {@code SimNode}s, joined by {@code SimNetwork} at the seam of the transport, over a
 * {@code SimDisk} at that of the journal. Then all faults end, and {@code SimRun} asks that every market takes appends again and
 * stands in equal journals. Every message goes into a hash ({@code Trace}): the same seed has the same one, so equal hashes
 * over many worlds show that a change of code changed nothing.
 * <p>
 * <b>What is asked</b> after every step is in {@code Property}. {@code SimLedger} knows what clients were told, {@code SimMarket}
 * every entry that was ever made, {@code SimHistory} what each disk holds, and {@code SimWire} hears each message that leaves.
 * <p>
 * <b>Which world.</b> A {@code Mix} says who owns what, and so what may go wrong: disks are replaced or damaged only where
 * another one is whole. Worlds of {@code FILES} have the journal of production on real files ({@code SimFiles}); power is
 * cut between any two forces, and of what was not forced any pages and names may be left. They take a hundred times longer.
 * Worlds of {@code LEADERS} have the members of a group alone ({@code SimLeaders}), whose clocks run apart.
 * {@code TRADERS} adds trading processes with the client of production, {@code HEIRS} standbys that go on by themselves,
 * {@code RESTARTS} nodes that are told to stop. {@code COLD} adds a cold tier ({@code SimCold}), and ends with the loss of the
 * site ({@code SimDisaster}); {@code PULLS} has machines that pull files ({@code SimPulls}); {@code KV} adds a key-value
 * store ({@code SimStore}). These are run when they are asked for, so that the other seeds stay what they are.
 * In half of all worlds machines sleep for up to half an hour, after which every timeout is over. A {@code Scenario}
 * is a counterexample to one rule, step by step, where random worlds hardly meet it.
 * <p>
 * <b>Left out:</b> Aeron itself, LMDB, the repair of a cold tier, and a third fault at once.
 * While two disks of a market are empty, the node with the last
 * copy is kept up and reachable.
 * <p>
 * <b>A planted fault</b> proves that a breach would be seen. It is an entry of {@code PlantedFaults}: a name, the rule that
 * it breaks, the mix or scenario that finds it, the first seed to try, and edits, each a piece of a production source that
 * occurs once, with its replacement. The source is compiled in memory and run in a class loader of its own, so production
 * code has no switches. Where a second line of defence would hide the fault, edits take both away. {@code PlantedFaultTest}
 * fails when a fault is not found within 1,000 seeds, or when its source has moved on. {@code belay-sim --faults} lists
 * them; the numbers of rules are those of {@code engine/ARCHITECTURE.md}.
 */
package io.belay.simulator;
