package io.belay.files.s3;

/** The kind of an S3 request, and the IAM permission that it needs. */
enum Action
{
    LIST("list", "s3:ListBucket"),
    READ("read", "s3:GetObject"),
    WRITE("write", "s3:PutObject"),
    DELETE("delete", "s3:DeleteObject");

    final String verb;
    final String permission;

    Action(final String verb, final String permission)
    {
        this.verb = verb;
        this.permission = permission;
    }
}
