using Tsdb.Model.Files;

namespace Tsdb.Storage.Chunks;

/// <summary>
/// The lost-page count at the time that mapped bytes were verified, in 2 bytes. The default value denotes bytes in memory, which cannot be lost.
/// </summary>
internal readonly record struct LostPageStamp
{
    private readonly ushort _value;

    private LostPageStamp(ushort value) => _value = value;

    /// <summary>
    /// True if any page was lost since verification. Assumes that the counter does not wrap by exactly 65,535 between verifying and decoding a chunk.
    /// </summary>
    public bool IsOutdated => _value != 0 && this != Of(LostPages.Count);

    /// <summary>Creates the stamp for a lost-page count.</summary>
    public static LostPageStamp Of(long lostPages) => new((ushort)((lostPages % ushort.MaxValue) + 1));
}
