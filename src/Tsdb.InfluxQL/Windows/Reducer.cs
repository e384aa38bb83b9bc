using System.Diagnostics;
using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Time;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Windows;

/// <summary>Computes one function for the windows of one group. Series arrive one after another, so points are never merged by time.</summary>
internal abstract class Reducer : CallState
{
    public abstract void Add(SourceSeries series, Run run);

    /// <summary>Adds points of one window by their statistics. Only counts, sums, means and extremes support it.</summary>
    public abstract void Add(SourceSeries series, RunSummary run);
}

/// <summary>The statistics of a plain run.</summary>
/// <param name="TimeNs">A time in its window.</param>
/// <param name="Count">The number of its points.</param>
/// <param name="Statistics">The statistics of their floats.</param>
/// <param name="Type">The type that the floats stand for.</param>
internal readonly record struct RunSummary(long TimeNs, int Count, RunStatistics Statistics, FieldType Type)
{
    /// <summary>Returns the maximum for the sign 1, and the minimum for -1.</summary>
    public Point Extreme(SourceSeries series, int sign) => new(TimeNs, ValueOf(sign > 0 ? Statistics.Max : Statistics.Min), series);

    public FieldValue ValueOf(double number) => FieldTypes.Cast(FieldValue.From(number), Type);
}

/// <summary>What a reducer needs to know about its statement.</summary>
/// <param name="Windows">The windows; null for one window that holds everything.</param>
/// <param name="StartNs">The start of that one window.</param>
/// <param name="Context">The statement's context.</param>
internal sealed record ReducerSetup(Windowing? Windows, long StartNs, StatementContext Context);

/// <summary>A reducer with a state per window.</summary>
internal abstract class Reducer<TState>(ReducerSetup setup) : Reducer
{
    private readonly WindowSlots _slots = new(setup.Context);
    private readonly List<TState?> _states = [];

    protected StatementContext Context => setup.Context;

    /// <summary>True if several results of one window keep their order when time descends.</summary>
    protected virtual bool KeepsOrder => false;

    public sealed override void Add(SourceSeries series, Run run)
    {
        for (int start = 0, end; start < run.Length; start = end)
        {
            Window window = setup.Windows?.Of(run.TimesNs[start]) ?? new Window(setup.StartNs, long.MaxValue);
            end = run.TimesNs[^1] < window.EndNs ? run.Length : run.IndexAtOrAfter(window.EndNs, start + 1);
            Add(ref StateOf(window.StartNs), series, run.Slice(start, end - start));
        }
    }

    public sealed override void Add(SourceSeries series, RunSummary run) =>
        Add(ref StateOf(setup.Windows?.Of(run.TimeNs).StartNs ?? setup.StartNs), series, run);

    public sealed override List<Point> Results(bool isDescending)
    {
        Context.Hold(_slots.Count, extraBytesEach: 2 * sizeof(long));
        var results = new List<Point>(_slots.Count);
        foreach (int slot in _slots.Ascending())
        {
            int first = results.Count;
            Emit(_states[slot]!, _slots[slot], results);
            if (isDescending && KeepsOrder)
            {
                results.Reverse(first, results.Count - first);
            }
        }

        if (isDescending)
        {
            results.Reverse();
        }

        return results;
    }

    /// <summary>Adds points of one window. The state is the default for a new window.</summary>
    protected abstract void Add(ref TState? state, SourceSeries series, Run run);

    protected virtual void Add(ref TState? state, SourceSeries series, RunSummary run) => throw new UnreachableException();

    protected abstract void Emit(TState state, long startNs, List<Point> results);

    private ref TState? StateOf(long startNs)
    {
        int slot = _slots.Of(startNs);
        if (slot == _states.Count)
        {
            Context.Add(_states, default);
        }

        return ref CollectionsMarshal.AsSpan(_states)[slot];
    }
}
