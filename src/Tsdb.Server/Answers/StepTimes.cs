using System.Buffers;
using System.Runtime.Intrinsics;
using Tsdb.Model.Time;
using Tsdb.Query.Results;
using Tsdb.Server.Json;

namespace Tsdb.Server.Answers;

/// <summary>
/// The JSON prefix of a point, <c>,[1700000000,"</c>, for each query step, formatted once for all series. Uses pooled memory. Safe for concurrent use until
/// disposed.
/// </summary>
internal sealed class StepTimes : IDisposable
{
    /// <summary>The number of bytes that <see cref="Begin"/> overwrites; the prefix itself is shorter.</summary>
    public const int BeginningBytes = 32;

    private const int LengthAt = BeginningBytes - 1; // ",[", the longest timestamp, and ",\"" take 28

    private readonly byte[] _beginnings;

    public StepTimes(QueryResult result)
    {
        _beginnings = ArrayPool<byte>.Shared.Rent(result.StepCount * BeginningBytes);
        for (int step = 0; step < result.StepCount; step++)
        {
            Span<byte> beginning = _beginnings.AsSpan(step * BeginningBytes, BeginningBytes);
            beginning[LengthAt] = (byte)Format(result.StepTimeMs(step), beginning);
        }
    }

    /// <summary>Writes the prefix of a point. Bytes after it may be overwritten.</summary>
    /// <returns>The length of the prefix.</returns>
    public int Begin(in ResultPoint point, Span<byte> destination)
    {
        if (point.Step < 0)
        {
            return Format(Timestamps.ToMilliseconds(point.TimestampNs), destination); // raw samples are not aligned to steps
        }

        ReadOnlySpan<byte> beginning = _beginnings.AsSpan(point.Step * BeginningBytes, BeginningBytes);
        Vector256.Create(beginning).CopyTo(destination);
        return beginning[LengthAt];
    }

    /// <inheritdoc/>
    public void Dispose() => ArrayPool<byte>.Shared.Return(_beginnings);

    private static int Format(long milliseconds, Span<byte> destination)
    {
        ",["u8.CopyTo(destination);
        int length = 2 + JsonText.FormatTimestamp(milliseconds, destination[2..]);
        ",\""u8.CopyTo(destination[length..]);
        return length + 2;
    }
}
