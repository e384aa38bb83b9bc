using Tsdb.Model.Labels;

namespace Tsdb.Ingest.RemoteRead;

/// <summary>One encoded series of a response.</summary>
/// <param name="Labels">Its labels.</param>
/// <param name="Parts">
/// The encoded TimeSeries or ChunkedSeries fields that follow the labels. Each part holds whole fields, so a stream can be split between parts.
/// </param>
internal sealed record RemoteReadSeries(LabelSet Labels, IReadOnlyList<byte[]> Parts);
