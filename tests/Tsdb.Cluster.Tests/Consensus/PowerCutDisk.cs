using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>An ext4 file system in a file, whose power can be cut: what was not synced is gone. It needs Linux and a user who may mount.</summary>
/// <param name="folder">Where it is mounted.</param>
internal sealed partial class PowerCutDisk(string folder) : IDisposable
{
    private const long LengthBytes = 256 << 20; // most of it is never written
    private const string Memory = "/dev/shm"; // where there is such a folder the disk is as fast as memory, and forgets the same
    private const nuint Shutdown = 0x8004587D; // EXT4_IOC_SHUTDOWN
    private const uint WithoutFlush = 2; // EXT4_GOING_FLAGS_NOLOGFLUSH

    private readonly string _image = Path.Combine(Directory.Exists(Memory) ? Memory : Path.GetTempPath(), $"tsdb-test-{Path.GetRandomFileName()}");
    private bool _isMounted;
    private bool _isShared; // so that processes with mounts of their own, which others start meanwhile, let go of the disk when it is unmounted

    /// <summary>Makes the file system and mounts it. False where this user may not, or there is no such file system.</summary>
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

        Directory.CreateDirectory(folder);
        _isShared = Run("mount", "--bind", folder, folder) && Run("mount", "--make-shared", folder);
        return _isShared && Run("mkfs.ext4", "-q", _image) && TryMount();
    }

    /// <summary>Cuts the power: from now on nothing reaches the disk, and every call fails.</summary>
    public void Cut()
    {
        using SafeFileHandle directory = Open(folder, flags: 0);
        uint flags = WithoutFlush;
        Assert.That(ControlDevice(directory, Shutdown, ref flags), Is.Zero, "the file system takes no shutdown");
    }

    /// <summary>Brings the disk back, as after a start of the machine. Nobody may have files open there.</summary>
    public void Restore()
    {
        Assert.That(TryUnmount(), Is.True, "somebody still uses the disk");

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
            Run("umount", folder);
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

    private bool TryMount() => _isMounted = Run("mount", "-o", "loop", _image, folder);

    private bool TryUnmount() => !(_isMounted = !Run("umount", folder));
}
