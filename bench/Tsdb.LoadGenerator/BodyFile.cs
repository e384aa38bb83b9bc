using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace Tsdb.LoadGenerator;

/// <summary>The location and sample count of one request body in a <see cref="BodyFile"/>.</summary>
/// <param name="OffsetBytes">The body's offset in the file.</param>
/// <param name="LengthBytes">The body's length.</param>
/// <param name="SampleCount">The number of samples in the body.</param>
internal readonly record struct Body(long OffsetBytes, int LengthBytes, int SampleCount);

/// <summary>
/// A file of request bodies, each prefixed with its length and sample count (u32 LE each). The format is not stable across versions: regenerate the file. Safe
/// for concurrent reads.
/// </summary>
internal sealed class BodyFile : IDisposable
{
    private const int HeaderBytes = 8;

    private readonly SafeFileHandle _file;

    private BodyFile(SafeFileHandle file, List<Body> bodies)
    {
        _file = file;
        Bodies = bodies;
        MaxBodyBytes = bodies.Max(body => body.LengthBytes);
    }

    /// <summary>The bodies, in order; at least one.</summary>
    public IReadOnlyList<Body> Bodies { get; }

    public int MaxBodyBytes { get; }

    /// <summary>Opens a file and indexes its bodies.</summary>
    /// <exception cref="FormatException">The file is truncated or empty.</exception>
    public static BodyFile Open(string path)
    {
        SafeFileHandle file = File.OpenHandle(path);
        long lengthBytes = RandomAccess.GetLength(file);
        List<Body> bodies = [];
        Span<byte> header = stackalloc byte[HeaderBytes];
        for (long offset = 0; offset < lengthBytes;)
        {
            bool isWhole = RandomAccess.Read(file, header, offset) == HeaderBytes;
            var body = new Body(offset + HeaderBytes, BinaryPrimitives.ReadInt32LittleEndian(header), BinaryPrimitives.ReadInt32LittleEndian(header[4..]));
            if (!isWhole || body.LengthBytes < 0 || body.LengthBytes > lengthBytes - body.OffsetBytes)
            {
                file.Dispose();
                throw new FormatException($"{path} is truncated in the body at byte {offset}; run prepare again.");
            }

            bodies.Add(body);
            offset = body.OffsetBytes + body.LengthBytes;
        }

        return bodies.Count > 0 ? new BodyFile(file, bodies) : throw new FormatException($"{path} contains no bodies.");
    }

    /// <summary>Writes one body at the end of a stream.</summary>
    public static void Append(Stream stream, ReadOnlySpan<byte> body, int sampleCount)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header, body.Length);
        BinaryPrimitives.WriteInt32LittleEndian(header[4..], sampleCount);
        stream.Write(header);
        stream.Write(body);
    }

    /// <summary>Copies a body into the start of <paramref name="destination"/>.</summary>
    public void Read(Body body, Span<byte> destination)
    {
        for (int done = 0; done < body.LengthBytes;)
        {
            int read = RandomAccess.Read(_file, destination[done..body.LengthBytes], body.OffsetBytes + done);
            if (read == 0)
            {
                throw new EndOfStreamException("The body file was truncated while it was being sent.");
            }

            done += read;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();
}
