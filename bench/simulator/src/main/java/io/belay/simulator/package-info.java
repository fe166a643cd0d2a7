/**
 * A deterministic simulator. It runs whole clusters in one thread from a seed, with the production agents, histories and clocks
 * on top of simulated time, network, disks, clients and operators. Start reading at {@code SimRun}.
 * <p>
 * <b>A run.</b> {@code Schedule} generates the steps from the seed. Each step is an {@code Act} with its own seed, so
 * {@code Shrinker} can remove any step without changing the random numbers of the others. {@code SimActs} applies the steps to a
 * {@code SimWorld}: two or three {@code SimNode}s, in which {@code SimNetwork} implements the transport interfaces and
 * {@code SimDisk} the journal interface. After the last step all faults are healed, and {@code SimRun} checks that every market
 * accepts appends again and that its journals are equal. Every message, apart from its human-readable text, is added to a hash
 * ({@code Trace}). The same seed gives the same hash, so equal hashes over many runs show that a code change has not changed
 * behaviour.
 * <p>
 * <b>Invariants.</b> {@code Property} lists the invariants that are checked after every step. {@code SimLedger} records the
 * outcomes that clients received, {@code SimMarket} every entry ever created, and {@code SimHistory} the contents of each disk.
 * {@code SimWire} observes every message that is sent.
 * <p>
 * <b>Mixes.</b> A {@code Mix} selects the topology and the faults that are allowed; for example, a disk is replaced or corrupted
 * only while another replica is intact. {@code FILES} runs the production journal on real files ({@code SimFiles}) and is a
 * hundred times slower: power is cut between any two fsyncs, and any subset of the unsynced pages and directory entries may
 * survive. {@code LEADERS} runs only the coordinators ({@code SimLeaders}), with drifting clocks. {@code TRADERS} adds trading
 * processes that use the production client, {@code HEIRS} automatic failover, and {@code RESTARTS} graceful shutdowns.
 * {@code COLD} adds a cold tier ({@code SimCold}) and ends with the loss of the site ({@code SimDisaster}), {@code PULLS} runs
 * machines that download files ({@code SimPulls}). {@code KV} adds a key-value store ({@code SimStore}), and {@code RUNNER} a
 * replicated state machine ({@code SimRunner}). These mixes run only on request, which keeps the default mix of each seed stable.
 * Machines may be suspended for up to half an hour, which expires every timeout. A {@code Scenario} is a scripted counterexample
 * to one rule, for cases that random runs rarely reach.
 * <p>
 * <b>Not simulated:</b> Aeron itself, LMDB, the repair of a cold tier, and three simultaneous faults. While two disks of a market
 * are empty, the node with the last replica is kept running and reachable.
 * <p>
 * <b>Planted faults</b> (mutation tests) prove that a violation would be detected. An entry of {@code PlantedFaults} has a name,
 * the rule that it breaks, the mix or scenario that detects it, the first seed to try, and edits. Each edit is a piece of
 * production source that occurs exactly once, with its replacement. The edited source is compiled in memory and run in a separate
 * class loader, so production code needs no test switches. If a second safeguard would mask the fault, the edits remove both.
 * {@code PlantedFaultTest} fails if a fault is not detected within 1,000 seeds, or if its quoted source no longer matches.
 * {@code belay-sim --faults} lists the faults; the rule numbers are those of {@code engine/docs/design/invariants.md}.
 */
package io.belay.simulator;
