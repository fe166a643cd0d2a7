# Shuts file systems down without flushing their logs, so data that has not reached the device is lost. EXT4_IOC_SHUTDOWN and
# XFS_IOC_SHUTDOWN are the same ioctl, and flag 2 is NOLOGFLUSH.
use strict;

my @files;
for my $path (@ARGV)
{
    open(my $file, '<', $path) or die "$path: $!\n";
    push @files, $file;
}

for my $file (@files)
{
    my $flag = pack('L', 2);
    ioctl($file, 0x8004587D, $flag) or die "shutdown: $!\n";
}
