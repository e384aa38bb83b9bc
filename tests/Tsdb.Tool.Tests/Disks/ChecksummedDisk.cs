using System.Diagnostics;

namespace Tsdb.Tool.Tests.Disks;

/// <summary>
/// A btrfs file system in an image file. btrfs checksums every page, so flipping a bit in the image makes that page unreadable, like a bad sector. Requires
/// Linux and permission to mount.
/// </summary>
/// <param name="image">The path of the image file.</param>
/// <param name="mountPoint">The mount point.</param>
internal sealed class ChecksummedDisk(string image, string mountPoint) : IDisposable
{
    public const int PageBytes = 4096;

    private const long LengthBytes = 160 << 20; // the minimum for btrfs; most of it is never written

    private bool _isMounted;

    /// <summary>Creates and mounts the file system. Returns false if btrfs is unavailable or mounting is not permitted.</summary>
    public bool TryCreate()
    {
        using (FileStream file = File.Create(image))
        {
            file.SetLength(LengthBytes);
        }

        return Run("mkfs.btrfs", "-q", "-d", "single", "-m", "single", image) && TryMount();
    }

    public bool TryMount()
    {
        Directory.CreateDirectory(mountPoint);
        _isMounted = Run("mount", "-o", "loop,max_inline=0", image, mountPoint); // without max_inline=0, btrfs stores small files in its metadata
        return _isMounted;
    }

    // A mount namespace that another test has created meanwhile keeps the file system mounted, so umount alone may write nothing.
    public void Unmount() => _isMounted = !(Run("sync", "--file-system", mountPoint) && Run("umount", mountPoint));

    /// <summary>Copies the image of another disk, which must not be mounted.</summary>
    /// <remarks>The copy is a new file with its own UUID. Otherwise it could be taken for a file system that is still mounted elsewhere.</remarks>
    public bool TryCopy(string other) => Run("cp", "--sparse=always", "--remove-destination", other, image) && Run("btrfstune", "-m", image);

    /// <summary>Makes the page with the given content unreadable. The disk must not be mounted.</summary>
    public void CorruptPage(ReadOnlySpan<byte> page)
    {
        using FileStream file = File.Open(image, FileMode.Open);
        byte[] piece = new byte[1 << 20];
        int found = 0;
        while (file.ReadAtLeast(piece, piece.Length, throwOnEndOfStream: false) is > 0 and var length)
        {
            long endBytes = file.Position;
            for (int start = 0; start < length; start += PageBytes)
            {
                if (piece.AsSpan(start, PageBytes).SequenceEqual(page))
                {
                    file.Position = endBytes - length + start;
                    file.WriteByte((byte)(page[0] ^ 1));
                    found++;
                }
            }

            file.Position = endBytes;
        }

        Assert.That(found, Is.Positive, "the page is not on the disk");
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_isMounted)
        {
            Unmount();
        }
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
            return false; // command not found
        }
    }
}
