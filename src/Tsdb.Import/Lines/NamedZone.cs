using NodaTime;

namespace Tsdb.Import.Lines;

/// <summary>A time zone.</summary>
/// <param name="Id">Its name or offset, as reports and mappings have it.</param>
/// <param name="Rules">Its offsets.</param>
internal sealed record NamedZone(string Id, DateTimeZone Rules)
{
    /// <summary>Whether its clocks are never set forward or back.</summary>
    public bool IsFixed => Rules.MinOffset == Rules.MaxOffset;
}
