using System.Diagnostics;

namespace Tsdb.Testing.Files;

/// <summary>A real file system of a few megabytes, backed by memory or a file, that a test can fill. Unmounted by <see cref="Dispose"/>.</summary>
public sealed class SmallDisk : IDisposable
{
    private readonly string _folder;

    private SmallDisk(string directory) => _folder = directory;

    private string FillerPath => Path.Combine(_folder, "filler");

    /// <summary>Creates a directory and mounts a tmpfs on it; returns null without permission to mount.</summary>
    public static SmallDisk? TryMount(string directory, int mebibytes)
    {
        Directory.CreateDirectory(directory);
        return OperatingSystem.IsLinux() && Run("mount", "-t", "tmpfs", "-o", $"size={mebibytes}m", "tmpfs", directory) ? new SmallDisk(directory) : null;
    }

    /// <summary>Mounts a btrfs, on which even overwrites need free space; returns null without permission to mount, or if btrfs is unavailable.</summary>
    public static SmallDisk? TryMountBtrfs(string directory)
    {
        const int MinBytes = 128 << 20;
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        Directory.CreateDirectory(directory);
        string image = directory + ".img";
        using (FileStream file = File.Create(image))
        {
            file.SetLength(MinBytes);
        }

        return Run("mkfs.btrfs", "--quiet", image) && Run("mount", "-o", "loop", image, directory) ? new SmallDisk(directory) : null;
    }

    /// <summary>Remounts it read-only; returns false if that fails.</summary>
    public bool TryMakeReadOnly() => Run("mount", "-o", "remount,ro", _folder);

    /// <summary>Uses up all free space.</summary>
    public void Fill()
    {
        using FileStream filler = new(FillerPath, FileMode.Append, FileAccess.Write, FileShare.None, bufferSize: 0);
        byte[] block = new byte[4096];
        try
        {
            while (true)
            {
                filler.Write(block);
            }
        }
        catch (IOException)
        {
            // The disk is full.
        }
    }

    /// <summary>Frees the space used by <see cref="Fill"/>.</summary>
    public void Free() => File.Delete(FillerPath);

    /// <inheritdoc/>
    public void Dispose() => Run("umount", _folder);

    private static bool Run(string command, params string[] arguments)
    {
        try
        {
            using Process process = Process.Start(new ProcessStartInfo(command, arguments) { RedirectStandardError = true })!;
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return false; // the command is not installed
        }
    }
}
