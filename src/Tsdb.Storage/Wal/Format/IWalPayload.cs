namespace Tsdb.Storage.Wal.Format;

/// <summary>A payload encoded directly into the pending records. Implemented by structs, to avoid virtual calls and allocation.</summary>
internal interface IWalPayload
{
    /// <summary>Writes the payload and returns its length.</summary>
    int Write(Span<byte> destination);
}
