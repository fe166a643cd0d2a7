/**
 * A store in a bucket of S3, or of a server that speaks like it, with a client of its own. It talks to that one server, and takes
 * keys only from a file or the environment.
 * <p>
 * Where to begin: {@link io.belay.files.s3.S3Store}. Below it {@code S3Client} signs and repeats a request, {@code Exchange}
 * sends it once, and {@code Refusal} puts into words why it failed.
 */
package io.belay.files.s3;
