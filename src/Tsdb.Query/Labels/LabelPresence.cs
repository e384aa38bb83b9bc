using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Labels;

/// <summary>Tracks the steps at which each canonical label set has a value. Not thread-safe.</summary>
internal sealed class LabelPresence
{
    private readonly QueryBudget _budget;
    private readonly LabelNumbers _numbers;
    private readonly int _steps;
    private readonly int _wordsEach;
    private ulong[] _words = []; // concatenated, in label set order

    /// <summary>Creates an empty table that is charged to the budget.</summary>
    public LabelPresence(QueryBudget budget, int steps)
    {
        _budget = budget;
        _numbers = new LabelNumbers(budget);
        _steps = steps;
        _wordsEach = PresenceBitmap.WordCount(steps);
    }

    /// <summary>The steps of a label set; empty for a new set. Valid until the next call.</summary>
    public PresenceBitmap this[ReadOnlySpan<byte> canonical]
    {
        get
        {
            int number = _numbers.FindOrAdd(canonical);
            if ((number + 1) * (long)_wordsEach > _words.Length)
            {
                Grow();
            }

            return At(number);
        }
    }

    /// <summary>Finds the steps of a label set; valid until the next one is added.</summary>
    public bool TryGet(ReadOnlySpan<byte> canonical, out PresenceBitmap presence)
    {
        int number = _numbers.Find(canonical);
        presence = number >= 0 ? At(number) : default;
        return number >= 0;
    }

    /// <summary>Adds the steps of a series.</summary>
    /// <exception cref="Errors.QueryExecutionException">The label set already has a value at one of the steps.</exception>
    public void AddOnce(EvaluatedSeries series)
    {
        PresenceBitmap seen = this[series.Labels.Span];
        SeriesConflict.ThrowIfOverlapping(seen, series.Column.Presence);
        seen.UnionWith(series.Column.Presence);
    }

    private PresenceBitmap At(int number) => new(_words.AsSpan(number * _wordsEach), _steps);

    private void Grow()
    {
        int length = Math.Max(_wordsEach, checked(_words.Length * 2));
        _budget.Take(0, (length - _words.Length) * (long)sizeof(ulong));
        Array.Resize(ref _words, length);
    }
}
