using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>A loop-mounted ext4 file system that simulates power loss by dropping unsynced data. Requires Linux and permission to mount.</summary>
/// <param name="mountPoint">The mount point.</param>
internal sealed partial class PowerCutDisk(string mountPoint) : IDisposable
{
    private const long LengthBytes = 256 << 20; // sparse
    private const string Memory = "/dev/shm"; // faster than a disk, with the same loss semantics
    private const nuint Shutdown = 0x8004587D; // EXT4_IOC_SHUTDOWN
    private const uint WithoutFlush = 2; // EXT4_GOING_FLAGS_NOLOGFLUSH

    private readonly string _image = Path.Combine(Directory.Exists(Memory) ? Memory : Path.GetTempPath(), $"tsdb-test-{Path.GetRandomFileName()}");
    private bool _isMounted;
    private bool _isShared; // shared propagation, so that an unmount also reaches mount namespaces created in the meantime

    /// <summary>Creates and mounts the file system. Returns false without permission to mount, or without ext4.</summary>
    public bool TryCreate()
    {
        if (!OperatingSystem.IsLinux())
        {
            return false;
        }

        using (FileStream file = File.Create(_image))
        {
            file.SetLength(LengthBytes);
        }

        Directory.CreateDirectory(mountPoint);
        _isShared = Run("mount", "--bind", mountPoint, mountPoint) && Run("mount", "--make-shared", mountPoint);
        return _isShared && Run("mkfs.ext4", "-q", _image) && TryMount();
    }

    /// <summary>Cuts the power: nothing reaches the disk afterwards, and every call fails.</summary>
    public void Cut()
    {
        using SafeFileHandle directory = Open(mountPoint, flags: 0);
        uint flags = WithoutFlush;
        Assert.That(ControlDevice(directory, Shutdown, ref flags), Is.Zero, "the shutdown ioctl failed");
    }

    /// <summary>Remounts the disk, as after a reboot. No files may be open on it.</summary>
    public void Restore()
    {
        Assert.That(TryUnmount(), Is.True, "the disk is still in use");

        // Another mount namespace may still hold the file system that was shut down, and mounting the same image would return that one.
        Assert.That(Run("cp", "--sparse=always", _image, $"{_image}.new"), Is.True);
        File.Move($"{_image}.new", _image, overwrite: true);
        Assert.That(TryMount(), Is.True);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_isMounted)
        {
            TryUnmount();
        }

        if (_isShared)
        {
            Run("umount", mountPoint);
        }

        File.Delete(_image);
    }

    private static bool Run(string command, params string[] arguments)
    {
        try
        {
            using Process process = Process.Start(new ProcessStartInfo(command, arguments) { RedirectStandardError = true, RedirectStandardOutput = true })!;
            process.StandardError.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return false; // no such command
        }
    }

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int ControlDevice(SafeFileHandle file, nuint request, ref uint flags);

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    private bool TryMount() => _isMounted = Run("mount", "-o", "loop", _image, mountPoint);

    private bool TryUnmount() => !(_isMounted = !Run("umount", mountPoint));
}
