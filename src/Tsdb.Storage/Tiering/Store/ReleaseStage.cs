namespace Tsdb.Storage.Tiering.Store;

/// <summary>The progress of a <see cref="BlockRelease"/>. The numbers are part of the file formats.</summary>
internal enum ReleaseStage
{
    /// <summary>The holder still lists the block.</summary>
    InGrace = 0,

    /// <summary>The block is to be deleted, unless another holder lists it.</summary>
    Due = 1,

    /// <summary>Another holder has the block, whose own release will delete it. The record remains so that recovery does not bring the block back.</summary>
    HandedOver = 2,
}
