using Tsdb.Ingest.Writing;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The parameters of a remote-write request.</summary>
/// <param name="Version">The message's version.</param>
/// <param name="Durability">The durability to wait for.</param>
internal sealed record RemoteWriteRequest(RemoteWriteVersion Version, Durability Durability = Durability.Always)
{
    /// <summary>The labels to add to each series.</summary>
    internal RequestLabels Labels { get; init; } = RequestLabels.None;
}
