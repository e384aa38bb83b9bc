using System.Buffers.Binary;
using System.Diagnostics;
using System.Numerics;
using System.Runtime.CompilerServices;
using Tsdb.Model.Time;

namespace Tsdb.Codecs.Gorilla;

/// <summary>Appends samples of one series to a Gorilla chunk (Pelkonen et al., VLDB 2015, §4.1), timestamps in the chunk's time unit.</summary>
/// <remarks>
/// Bits, most significant first (authoritative: docs/formats/chunks.md#gorilla):
/// <code>
///  first sample   timestamp (64 bits, units), value (64 bits)
///  next samples   delta-of-delta code, then XOR code
///
///  delta-of-delta        code                    value XOR previous     code
///  0                     0                       0                      0
///  7 bits, signed        10       +  7 bits      within the window      10 + the window's bits
///  14 bits               110      + 14 bits      sets a new window      11 + 5 leading + 6 length + its bits
///  21 bits               1110     + 21 bits
///  28 bits               11110    + 28 bits      The window (leading zeros, length) starts as all 64 bits. Length 64 is
///  35 bits               111110   + 35 bits      written as 0; leading is at most 31, as five bits hold no more and
///  42 bits               1111110  + 42 bits      the zeros lost cost only space.
///  any other             1111111  + 64 bits
/// </code>
/// A prefix of k ones precedes 7 k bits, so one rule serves every unit: a few seconds or milliseconds of jitter take 9 bits, a millisecond of jitter
/// counted in nanoseconds 25, and a gap of half an hour in nanoseconds 49. Differences wrap around at 64 bits and so round-trip exactly over
/// the whole range of timestamps. A sample whose timestamp is not a multiple of the unit closes the chunk.
/// <para>
/// The words are kept big-endian in memory, so their bytes are the chunk's payload. A word is stored whole; while it fills it is stored again
/// with the earlier bits unchanged, so a reader that decodes only as many samples as were published sees nothing of a write in
/// progress, provided the words are 8-byte aligned. One writer at a time.
/// </para>
/// </remarks>
internal static class GorillaEncoder
{
    /// <summary>The minimum number of words in a chunk, which hold its first sample.</summary>
    public const int MinWords = 2;

    /// <summary>The maximum number of ones before the 0 of a delta-of-delta code. Part of the format: never changes.</summary>
    internal const int MaxDeltaOnes = 6;

    /// <summary>Bits of the delta-of-delta per leading one. Part of the format: never changes.</summary>
    internal const int DeltaBitsPerOne = 7;

    /// <summary>The number of ones that precede a 64-bit delta-of-delta. Part of the format: never changes.</summary>
    internal const int WideDeltaOnes = MaxDeltaOnes + 1;

    /// <summary>Bits of a new window's description: 5 leading zeros, 6 length. Part of the format: never changes.</summary>
    internal const int WindowHeaderBits = 11;

    /// <summary>The maximum number of leading zeros that a window can omit. Part of the format: never changes.</summary>
    internal const int MaxLeading = 31;

    /// <summary>Returns the coarsest unit that evenly divides <paramref name="timestampNs"/>.</summary>
    public static TimeUnit CoarsestUnit(long timestampNs) => CoarsestUnit(timestampNs, TimeUnit.Seconds);

    /// <summary>
    /// Like <see cref="CoarsestUnit(long)"/>, but no coarser than <paramref name="limit"/>, the unit of the series' previous chunk. This avoids a single-sample
    /// chunk when a millisecond timestamp happens to fall on a whole second.
    /// </summary>
    public static TimeUnit CoarsestUnit(long timestampNs, TimeUnit limit)
    {
        TimeUnit unit = limit;
        while (!GorillaUnits.TryConvert(unit, timestampNs, out _))
        {
            unit--;
        }

        return unit;
    }

    /// <summary>Starts a chunk with its first sample.</summary>
    /// <param name="state">Overwritten by this call.</param>
    /// <param name="words">The chunk's memory, at least <see cref="MinWords"/>, 8-byte aligned; need not be cleared.</param>
    /// <param name="unit">The unit of the chunk's timestamps, see <see cref="CoarsestUnit(long)"/>.</param>
    /// <param name="timestampNs">A multiple of the unit.</param>
    /// <param name="value">Any double.</param>
    /// <exception cref="ArgumentException">There are too few words, or the timestamp is not a multiple of the unit.</exception>
    public static void Start(ref GorillaState state, Span<ulong> words, TimeUnit unit, long timestampNs, double value)
    {
        if (words.Length < MinWords)
        {
            throw new ArgumentException($"A chunk needs at least {MinWords} words, but got {words.Length}.", nameof(words));
        }

        if (!GorillaUnits.IsKnown(unit) || !GorillaUnits.TryConvert(unit, timestampNs, out long timestamp))
        {
            throw new ArgumentException($"The timestamp {timestampNs} ns is not a multiple of {unit}.", nameof(timestampNs));
        }

        ulong valueBits = BitConverter.DoubleToUInt64Bits(value);
        Store(words, 0, (ulong)timestamp);
        Store(words, 1, valueBits);
        state = new GorillaState
        {
            Timestamp = timestamp,
            ValueBits = valueBits,
            BitCount = 128,
            WindowLength = 64,
            TimeUnit = unit,
        };
    }

    /// <summary>
    /// Appends a sample. The caller guarantees that its timestamp is greater than the previous one, and sends other samples to an out-of-order leaf.
    /// </summary>
    /// <param name="state">The chunk's state; unchanged unless the sample was appended.</param>
    /// <param name="words">The chunk's memory, the same words as at its start; those already full are not touched.</param>
    /// <param name="timestampNs">Any timestamp after the last.</param>
    /// <param name="value">Any double.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static GorillaStatus TryAppend(ref GorillaState state, Span<ulong> words, long timestampNs, double value)
    {
        Debug.Assert(timestampNs > state.LastTimestampNs, "Timestamps of a chunk strictly increase.");
        return TryAppendRegular(ref state, words, timestampNs, value) ? GorillaStatus.Appended : TryAppendAny(ref state, words, timestampNs, value);
    }

    // Fast path for a sample that keeps the interval and the window, and whose code fits the current word. It uses a mask for whether the value changed,
    // because a branch on that is unpredictable.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryAppendRegular(ref GorillaState state, Span<ulong> words, long timestampNs, double value)
    {
        const int PrefixBits = 3;
        const long Prefix = 0b010L << (64 - PrefixBits); // 0: same interval, 10: same window; an unchanged value is just 00

        long timestamp = unchecked(state.Timestamp + state.Delta);
        if (unchecked(timestamp * GorillaUnits.NsPer(state.TimeUnit)) != timestampNs)
        {
            return false;
        }

        ulong xor = BitConverter.DoubleToUInt64Bits(value) ^ state.ValueBits;
        int changed = (BitOperations.TrailingZeroCount(xor) >> 6) - 1; // all ones, or 0
        int spareLeading = LeadingOf(xor) - state.WindowLeading;
        int spareTrailing = BitOperations.TrailingZeroCount(xor) - (64 - state.WindowLeading - state.WindowLength);

        // The rule of EncodeValue: the window must hold the bits, and waste no more than a new header costs.
        if (((spareLeading | spareTrailing | (WindowHeaderBits - spareLeading - spareTrailing)) & changed) < 0)
        {
            return false;
        }

        int position = state.BitCount;
        int end = position + 2 + ((1 + state.WindowLength) & changed);
        if (end >> 6 != position >> 6 || (uint)(position >> 6) >= (uint)words.Length)
        {
            return false;
        }

        ulong pending = state.Pending | (((ulong)(Prefix & changed) | (xor << state.WindowLeading >> PrefixBits)) >> (position & 63));
        state.Pending = pending;
        state.Timestamp = timestamp;
        state.ValueBits ^= xor;
        state.BitCount = end;
        Store(words, position >> 6, pending);
        return true;
    }

    /// <summary>Handles every sample. Internal so that tests can require the same bytes from the fast path.</summary>
    internal static GorillaStatus TryAppendAny(ref GorillaState state, Span<ulong> words, long timestampNs, double value)
    {
        if (!GorillaUnits.TryConvert(state.TimeUnit, timestampNs, out long timestamp))
        {
            return GorillaStatus.UnitTooCoarse;
        }

        long delta = unchecked(timestamp - state.Timestamp);
        long deltaOfDelta = unchecked(delta - state.Delta);
        ulong valueBits = BitConverter.DoubleToUInt64Bits(value);
        ulong xor = valueBits ^ state.ValueBits;

        int deltaOnes = DeltaOnes(deltaOfDelta);
        int deltaLength = deltaOnes == WideDeltaOnes ? WideDeltaOnes + 64 : 1 + (deltaOnes * (1 + DeltaBitsPerOne));
        ValueCode code = EncodeValue(xor, state.WindowLeading, state.WindowLength);
        int endBit = state.BitCount + deltaLength + code.ControlLength + code.BitsLength;
        if ((endBit + 63) >> 6 > words.Length)
        {
            return GorillaStatus.NoSpace;
        }

        int position = state.BitCount;
        ulong pending = state.Pending;
        ulong head = 0; // the delta-of-delta code, where it is short enough to share a write with the control bits
        int headLength = 0;
        if (deltaOnes == WideDeltaOnes)
        {
            Put(words, ref pending, ref position, (1ul << WideDeltaOnes) - 1, WideDeltaOnes);
            Put(words, ref pending, ref position, (ulong)deltaOfDelta, 64);
        }
        else
        {
            int bits = deltaOnes * DeltaBitsPerOne;
            head = (((2ul << deltaOnes) - 2) << bits) | ((ulong)deltaOfDelta & ((1ul << bits) - 1));
            headLength = deltaLength;
        }

        Put(words, ref pending, ref position, (head << code.ControlLength) | code.Control, headLength + code.ControlLength);
        Put(words, ref pending, ref position, code.Bits, code.BitsLength);
        if ((position & 63) != 0)
        {
            Store(words, position >> 6, pending);
        }

        state.Timestamp = timestamp;
        state.Delta = delta;
        state.ValueBits = valueBits;
        state.Pending = pending;
        state.BitCount = position;
        state.WindowLeading = code.WindowLeading;
        state.WindowLength = code.WindowLength;
        return GorillaStatus.Appended;
    }

    /// <summary>Returns the number of leading ones in the code of <paramref name="deltaOfDelta"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int DeltaOnes(long deltaOfDelta)
    {
        if (deltaOfDelta == 0)
        {
            return 0;
        }

        int signedBits = 65 - BitOperations.LeadingZeroCount((ulong)(deltaOfDelta ^ (deltaOfDelta >> 63)));
        return Math.Min((signedBits + DeltaBitsPerOne - 1) / DeltaBitsPerOne, WideDeltaOnes);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ValueCode EncodeValue(ulong xor, int windowLeading, int windowLength)
    {
        if (xor == 0)
        {
            return new ValueCode(0, 1, 0, 0, windowLeading, windowLength);
        }

        int leading = LeadingOf(xor);
        int trailing = BitOperations.TrailingZeroCount(xor);
        int length = 64 - leading - trailing;
        int windowTrailing = 64 - windowLeading - windowLength;

        // Reuse a window that fits, unless a narrower one saves more than its header on this sample.
        if (leading >= windowLeading && trailing >= windowTrailing && windowLength <= length + WindowHeaderBits)
        {
            return new ValueCode(0b10, 2, xor >> windowTrailing, windowLength, windowLeading, windowLength);
        }

        ulong control = (0b11ul << WindowHeaderBits) | ((ulong)leading << 6) | ((ulong)length & 63);
        return new ValueCode(control, 2 + WindowHeaderBits, xor >> trailing, length, leading, length);
    }

    /// <summary>Returns the number of leading zeros, at most <see cref="MaxLeading"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int LeadingOf(ulong xor) => BitOperations.LeadingZeroCount(xor | (1ul << (63 - MaxLeading)));

    /// <summary>Writes the low <paramref name="length"/> bits of <paramref name="bits"/> (0 to 64, the others 0) after those pending.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Put(Span<ulong> words, ref ulong pending, ref int position, ulong bits, int length)
    {
        int free = 64 - (position & 63);
        if (length < free)
        {
            pending |= bits << (free - length);
        }
        else
        {
            int rest = length - free;
            Store(words, position >> 6, pending | (bits >> rest));
            pending = bits << 1 << (63 - rest); // in two steps: a shift by 64 would be a shift by 0
        }

        position += length;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Store(Span<ulong> words, int index, ulong word) =>
        words[index] = BitConverter.IsLittleEndian ? BinaryPrimitives.ReverseEndianness(word) : word;

    /// <summary>The code of one value, and the window after it.</summary>
    private readonly ref struct ValueCode(ulong control, int controlLength, ulong bits, int bitsLength, int windowLeading, int windowLength)
    {
        public readonly ulong Control = control;
        public readonly int ControlLength = controlLength;
        public readonly ulong Bits = bits;
        public readonly int BitsLength = bitsLength;
        public readonly byte WindowLeading = (byte)windowLeading;
        public readonly byte WindowLength = (byte)windowLength;
    }
}
