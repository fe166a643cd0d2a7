# Run in namespaces of its own: machine.sh SIZE HOSTS RESOLVER. Stays until its standard input ends.
set -eu
# A new mount namespace starts with a copy of all mounts. The copies would keep the disk images of tests that run at the same
# time attached for as long as this machine lives. The images in this script's directory are its own.
cut -d ' ' -f 2 /proc/mounts | sort -u | while read -r MOUNT
do
    case $MOUNT in
        "$(dirname "$(readlink -f "$0")")"/*) ;;
        *) [ ! -f "$MOUNT.image" ] || umount -l "$MOUNT" || true ;;
    esac
done
mount -t tmpfs -o "size=$1" tmpfs /dev/shm
while [ ! -e "$2" ]; do sleep 0.02; done
mount --bind "$2" /etc/hosts
mount --bind "$3" "$(readlink -f /etc/resolv.conf)"
ip link set lo up
exec perl -MIO::Socket::INET -e '
    my $silent = IO::Socket::INET->new(LocalAddr => "127.0.0.1:53", Proto => "udp") or die "no port 53: $!";
    $| = 1;
    print "READY\n";
    1 while <STDIN>;'
