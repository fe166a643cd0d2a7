/** What all commands of {@code belay bench} share: options, the screen, and the file of what they found. */
package io.belay.bench.run;
