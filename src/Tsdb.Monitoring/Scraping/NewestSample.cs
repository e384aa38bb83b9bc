using System.Runtime.InteropServices;

namespace Tsdb.Monitoring.Scraping;

/// <summary>The last sample that was written to a scraped series. As in Prometheus, a scrape adds only later ones.</summary>
/// <param name="TimestampNs">Its time; 0 if there is none.</param>
/// <param name="ValueHash">A hash of its value, which tells a repetition from a conflict. Neither is stored, so a collision costs no sample.</param>
[StructLayout(LayoutKind.Sequential, Pack = 4)] // every cached series has one
internal readonly record struct NewestSample(long TimestampNs, int ValueHash)
{
    public static NewestSample Of(long timestampNs, double value) => new(timestampNs, BitConverter.DoubleToInt64Bits(value).GetHashCode());

    /// <summary>Returns true if it rules out a sample. One that no scrape would accept now does not: the clock has been set back since.</summary>
    public bool Blocks(long timestampNs, long scrapeNs) => timestampNs <= TimestampNs && TimestampNs <= scrapeNs + ScrapedSamples.MaxFutureNs;
}
