using Tsdb.Model.Labels;

namespace Tsdb.Ingest.Writing;

/// <summary>Converts exemplar labels to canonical form. Not thread-safe; reused.</summary>
internal sealed class ExemplarLabels
{
    private readonly LabelSetBuilder _builder = new();
    private bool _isValid;

    /// <summary>Starts an exemplar.</summary>
    public void Begin()
    {
        _builder.Clear();
        _isValid = true;
    }

    public void Add(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        _isValid &= !name.IsEmpty && CanonicalLabels.IsValidText(name) && CanonicalLabels.IsValidText(value);
        if (_isValid)
        {
            _builder.AddTrusted(name, value);
        }
    }

    /// <summary>Ends the exemplar; returns false if its labels are invalid.</summary>
    /// <param name="canonical">Its labels, valid until the next call.</param>
    public bool TryFinish(out ReadOnlySpan<byte> canonical)
    {
        canonical = default;
        return _isValid && _builder.TryBuildCanonical(out canonical, out _);
    }
}
