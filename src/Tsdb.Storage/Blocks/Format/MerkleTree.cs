using System.Buffers;
using System.Security.Cryptography;
using Tsdb.Model.Hashing;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>
/// A hash tree over a file (Merkle, CRYPTO 1987): SHA-256 of each 64 KiB extent, then SHA-256 of up to 16 concatenated hashes, level by level, up to the root.
/// It lets a transfer or a scrub locate a corrupt extent without comparing whole files.
/// </summary>
/// <remarks>Bytes are appended in order, in pieces of any size. Not thread-safe. Part of the file formats (docs/formats/blocks.md#block).</remarks>
internal sealed class MerkleTree : IDisposable
{
    /// <summary>Bytes under one leaf; the last leaf may have fewer.</summary>
    public const int ExtentBytes = 64 << 10;

    /// <summary>The maximum number of children per node.</summary>
    public const int FanOut = 16;

    private readonly List<byte> _leaves = [];
    private byte[]? _extent; // pooled buffer for a partial extent
    private int _extentLength;

    /// <summary>Adds the next bytes of the file.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            int taken = Math.Min(bytes.Length, ExtentBytes - _extentLength);
            if (taken == ExtentBytes)
            {
                AddLeaf(bytes[..taken]);
            }
            else
            {
                _extent ??= ArrayPool<byte>.Shared.Rent(ExtentBytes);
                bytes[..taken].CopyTo(_extent.AsSpan(_extentLength));
                _extentLength += taken;
                FinishExtent(minBytes: ExtentBytes);
            }

            bytes = bytes[taken..];
        }
    }

    /// <summary>Returns the root as lowercase hex. Must be the last call. Empty input yields the SHA-256 of zero bytes.</summary>
    public string Finish()
    {
        FinishExtent(minBytes: _leaves.Count == 0 ? 0 : 1);
        return RootOf([.. _leaves]);
    }

    /// <summary>
    /// Returns the concatenated leaf hashes of a buffer. Results for consecutive buffers can be concatenated if all but the last end on an extent boundary.
    /// </summary>
    public static byte[] LeavesOf(ReadOnlySpan<byte> bytes)
    {
        byte[] leaves = new byte[Math.Max(1, (bytes.Length + ExtentBytes - 1) / ExtentBytes) * SHA256.HashSizeInBytes];
        for (int leaf = 0; leaf < leaves.Length / SHA256.HashSizeInBytes; leaf++)
        {
            ReadOnlySpan<byte> rest = bytes[(leaf * ExtentBytes)..];
            Hash(rest[..Math.Min(rest.Length, ExtentBytes)], leaves.AsSpan(leaf * SHA256.HashSizeInBytes));
        }

        return leaves;
    }

    /// <summary>The root over leaves, of which there is at least one, as lower-case hexadecimal digits.</summary>
    public static string RootOf(byte[] leaves)
    {
        byte[] level = leaves;
        while (level.Length > SHA256.HashSizeInBytes)
        {
            level = ParentsOf(level);
        }

        return Convert.ToHexStringLower(level);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_extent is not null)
        {
            ArrayPool<byte>.Shared.Return(_extent);
            _extent = null;
        }
    }

    private static byte[] ParentsOf(byte[] level)
    {
        const int ChildBytes = FanOut * SHA256.HashSizeInBytes;
        int parents = (level.Length + ChildBytes - 1) / ChildBytes;
        byte[] joined = new byte[parents * SHA256.HashSizeInBytes];
        for (int i = 0; i < parents; i++)
        {
            ReadOnlySpan<byte> children = level.AsSpan(i * ChildBytes, Math.Min(ChildBytes, level.Length - (i * ChildBytes)));
            Hash(children, joined.AsSpan(i * SHA256.HashSizeInBytes));
        }

        return joined;
    }

    private void FinishExtent(int minBytes)
    {
        if (_extentLength >= minBytes)
        {
            AddLeaf(_extent.AsSpan(0, _extentLength));
            _extentLength = 0;
        }
    }

    private void AddLeaf(ReadOnlySpan<byte> extent)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Hash(extent, hash);
        _leaves.AddRange(hash);
    }

    // The .NET implementation is several times faster, but terminates the process if OpenSSL is missing.
    private static void Hash(ReadOnlySpan<byte> bytes, Span<byte> hash)
    {
        if (OpenSsl.IsMissing)
        {
            PortableSha256.Hash(bytes, hash);
        }
        else
        {
            SHA256.HashData(bytes, hash);
        }
    }
}
