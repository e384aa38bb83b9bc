#!/usr/bin/env bash
# Boots a fresh amd64 Debian VM without a network, where debian-guest.sh installs, uses and removes the package. Requires root, debootstrap and QEMU.
# TSDB_DEBIAN_DIR sets a directory that caches the bootstrapped system between runs.
. "$(dirname "$0")/lib.sh"

system=${TSDB_DEBIAN_DIR:-$work/system}
[ -d "$system" ] || debootstrap --variant=minbase --include=systemd-sysv,udev,curl,ca-certificates,linux-image-cloud-amd64 bookworm "$system"
cp "$artifacts"/tsdb_*_amd64.deb "$system/root/tsdb.deb"
cp "$here/debian-guest.sh" "$system/root"
mkfs.ext4 -q -d "$system" disk 4G
timeout 30m qemu-system-x86_64 -accel tcg -cpu max -m 2G -nographic -nic none -no-reboot -drive file=disk,format=raw,if=virtio \
    -kernel "$system/vmlinuz" -initrd "$system/initrd.img" -append 'root=/dev/vda rw console=ttyS0 quiet panic=-1 systemd.run=/root/debian-guest.sh' \
    < /dev/null | tee log
grep -q 'The Debian package works' log || fail "see above"
