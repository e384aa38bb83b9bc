namespace Tsdb.Model.Writing;

/// <summary>Selects the reserve that admits a new series at a limit. They are separate, so an exploding rule cannot take the room of others.</summary>
/// <remarks>Nodes send these numbers to each other.</remarks>
internal enum SeriesPriority : byte
{
    /// <summary>A series that is written or scraped.</summary>
    Ordinary = 0,

    /// <summary>A series of a rule that has many.</summary>
    LargeResult = 1,

    /// <summary>A series of a rule that has few, or the record of a group's evaluations.</summary>
    SmallResult = 2,

    /// <summary><c>up</c>, or another series that describes a scrape.</summary>
    ScrapeReport = 3,
}
