using Tsdb.Model.Metadata;

namespace Tsdb.Storage.Metadata;

/// <summary>The stored metadata of a metric family, as UTF-8. Immutable.</summary>
/// <param name="Family">The family's name.</param>
/// <param name="Type">The metric type.</param>
/// <param name="Help">The help text.</param>
/// <param name="Unit">The unit of its values.</param>
internal sealed record MetadataEntry(byte[] Family, MetricType Type, byte[] Help, byte[] Unit)
{
    /// <summary>Approximate memory besides the text: objects, references and a dictionary slot.</summary>
    private const int OverheadBytes = 200;

    /// <summary>The approximate memory footprint.</summary>
    public long SizeBytes => OverheadBytes + Family.Length + Help.Length + Unit.Length;

    /// <summary>Returns true if the entry has these values.</summary>
    public bool Matches(MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit) =>
        Type == type && help.SequenceEqual(Help) && unit.SequenceEqual(Unit);
}
