using System.Diagnostics;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Gorilla;
using Tsdb.Codecs.Integers;
using Tsdb.Model.Time;

namespace Tsdb.Codecs.Columns;

/// <summary>Encodes a timestamp column that chunks may share, and verifies it by decoding. Reuses its buffers; not thread-safe.</summary>
/// <remarks>
/// <code>
///  codec u8, 2 to 5 | header (see IntegerHeader; flags: bits 0-3 time unit) | residuals, by codec
/// </code>
/// Authoritative: docs/formats/chunks.md#sealed-timestamps.
/// </remarks>
internal sealed class TimestampColumnEncoder
{
    private readonly CodebookSet _codebooks;
    private readonly IntegerColumnEncoder _column = new();
    private long[] _check = [];

    /// <summary>Creates an encoder for the codebooks of a block. Decoding requires the same codebooks.</summary>
    public TimestampColumnEncoder(CodebookSet codebooks)
    {
        ArgumentNullException.ThrowIfNull(codebooks);
        _codebooks = codebooks;
    }

    /// <summary>Returns the maximum payload size, which is the destination size that <see cref="Encode"/> requires.</summary>
    /// <exception cref="OverflowException">The encoded size would exceed the maximum span length.</exception>
    public static int MaxLengthOf(int count) => checked(1 + IntegerColumnEncoder.MaxLengthOf(count));

    /// <summary>Encodes one or more timestamps, in any order, and returns the payload length.</summary>
    /// <param name="timestampsNs">The timestamps.</param>
    /// <param name="destination">Receives the payload; at least <see cref="MaxLengthOf"/> bytes.</param>
    /// <exception cref="ArgumentException">There are no timestamps, or the destination is too short.</exception>
    public int Encode(ReadOnlySpan<long> timestampsNs, Span<byte> destination)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(destination.Length, MaxLengthOf(timestampsNs.Length), nameof(destination));
        TimeUnit unit = Analyze(_column, timestampsNs);
        int length = 1 + _column.Write(_codebooks, (byte)unit, destination[1..], out ChunkCodec codec);
        destination[0] = (byte)codec;
        Verify(timestampsNs, destination[..length]);
        return length;
    }

    /// <summary>Converts timestamps to integers in their coarsest common unit and analyzes the column. Returns the unit.</summary>
    internal static TimeUnit Analyze(IntegerColumnEncoder column, ReadOnlySpan<long> timestampsNs)
    {
        Span<long> integers = column.Begin(timestampsNs.Length);
        TimeUnit unit = TimeUnit.Seconds;
        foreach (long timestampNs in timestampsNs)
        {
            unit = GorillaEncoder.CoarsestUnit(timestampNs, unit);
        }

        for (int i = 0; i < timestampsNs.Length; i++)
        {
            _ = GorillaUnits.TryConvert(unit, timestampsNs[i], out integers[i]);
        }

        column.Analyze();
        return unit;
    }

    private void Verify(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<byte> payload)
    {
        if (_check.Length < timestampsNs.Length)
        {
            _check = new long[timestampsNs.Length];
        }

        Span<long> decoded = _check.AsSpan(0, timestampsNs.Length);
        if (!TimestampColumnDecoder.TryDecode(payload, _codebooks, decoded) || !decoded.SequenceEqual(timestampsNs))
        {
            throw new UnreachableException($"A column of {timestampsNs.Length} timestamps did not decode to the same timestamps.");
        }
    }
}
