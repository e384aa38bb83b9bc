using System.Collections.ObjectModel;

namespace Tsdb;

/// <summary>Label names or label values, with the warnings of their lookup.</summary>
/// <param name="strings">The names or values.</param>
/// <param name="warnings">The warnings.</param>
public sealed class TsdbStringCollection(IList<string> strings, IReadOnlyList<string> warnings) : ReadOnlyCollection<string>(strings)
{
    /// <summary>Notices that data is missing or may be stale.</summary>
    public IReadOnlyList<string> Warnings { get; } = warnings;

    /// <summary>Formats the first strings and the warnings, one per line.</summary>
    public override string ToString() => ResultText.Lines(this, "(none)", Warnings);
}
