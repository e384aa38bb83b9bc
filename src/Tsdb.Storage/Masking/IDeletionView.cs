namespace Tsdb.Storage.Masking;

/// <summary>The masks of the deletions up to one moment. Safe for concurrent use.</summary>
internal interface IDeletionView : IMaskOrigin
{
    /// <summary>True until another deletion begins to change anything.</summary>
    bool IsLatest { get; }
}
