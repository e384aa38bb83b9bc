namespace Tsdb.Storage.Masking;

/// <summary>The masks of deletions, which a reader can fix at one moment. Safe for concurrent use.</summary>
internal interface IDeletionOrigin : IMaskOrigin
{
    /// <summary>Returns the deletions so far. Waits for one that is being applied to memory, but never for the disk.</summary>
    IDeletionView Now();
}
