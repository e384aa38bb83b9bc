using System.Runtime.InteropServices;

namespace Tsdb.Model.Records;

/// <summary>Hashes the parts of a record to 64 bits. The 32 bits of <see cref="HashCode"/> would collide among 100,000 series with one time.</summary>
internal static class RecordHash
{
    public static ulong Of(ReadOnlySpan<byte> bytes, ulong seed)
    {
        ulong hash = Mix(seed ^ (uint)bytes.Length);
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            hash = Mix(hash ^ MemoryMarshal.Read<ulong>(bytes));
        }

        ulong rest = 0;
        foreach (byte next in bytes)
        {
            rest = (rest << 8) | next;
        }

        return Mix(hash ^ rest);
    }

    public static ulong Mix(ulong value) => Math.BigMul(value, 0x9E3779B97F4A7C15, out ulong low) ^ low;
}
