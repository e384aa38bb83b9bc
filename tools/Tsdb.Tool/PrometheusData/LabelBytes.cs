using System.Buffers;
using Tsdb.Model.Labels;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Puts the labels of a series into their canonical form. Not thread-safe; reused.</summary>
internal sealed class LabelBytes
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public void Clear() => _bytes.ResetWrittenCount();

    /// <summary>Adds a label; they come in the order of their names.</summary>
    public void Add(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        _bytes.Write(name);
        _bytes.Write([CanonicalLabels.Terminator]);
        _bytes.Write(value);
        _bytes.Write([CanonicalLabels.Terminator]);
    }

    /// <summary>Returns the canonical labels; null if they are empty, invalid or unsorted.</summary>
    public byte[]? Build() => _bytes.WrittenCount > 0 && CanonicalLabels.IsCanonical(_bytes.WrittenSpan) ? _bytes.WrittenSpan.ToArray() : null;
}
