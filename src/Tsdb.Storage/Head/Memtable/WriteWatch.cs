using System.Runtime.InteropServices;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Where a series was written.</summary>
/// <param name="TimeNs">The time.</param>
/// <param name="Slot">The series.</param>
/// <param name="IsOpen">True if any later time may have been written too.</param>
internal readonly record struct WrittenSample(long TimeNs, uint Slot, bool IsOpen = false)
{
    public TimeRange Range => new(TimeNs, IsOpen ? long.MaxValue : TimeNs);
}

/// <summary>The samples of some metrics that a memtable has gained, by epoch. It may list others too. <see cref="WriteWatches"/> guards it.</summary>
internal sealed class WriteWatch
{
    private readonly List<(long Epoch, List<WrittenSample> Samples)> _runs = [];
    private bool _isLastRead;
    private long _writingEpoch = -1;

    /// <summary>The hashes of the labels that name the metrics.</summary>
    public HashSet<ulong> Metrics { get; } = [];

    /// <summary>The samples of earlier epochs are no longer listed.</summary>
    public long FirstEpoch { get; private set; }

    public bool IsEnded => FirstEpoch == long.MaxValue;

    /// <summary>The number of samples.</summary>
    public int Count { get; private set; }

    /// <summary>The earliest time in the last epoch that the writer has reported; null before the first.</summary>
    public long? WritingNs { get; private set; }

    /// <summary>Returns the times of each series.</summary>
    public static Dictionary<uint, TimeRange> Unite(List<WrittenSample>[] runs)
    {
        Dictionary<uint, TimeRange> written = [];
        foreach (WrittenSample sample in runs.SelectMany(run => run))
        {
            ref TimeRange range = ref CollectionsMarshal.GetValueRefOrAddDefault(written, sample.Slot, out bool exists);
            range = exists ? range.Hull(sample.Range) : sample.Range;
        }

        return written;
    }

    /// <summary>Adds a sample that is being written.</summary>
    public void Report(long epoch, uint slot, long timeNs)
    {
        if (epoch != _writingEpoch || timeNs < WritingNs)
        {
            (_writingEpoch, WritingNs) = (epoch, timeNs);
        }

        Add(epoch, new WrittenSample(timeNs, slot));
    }

    public void Add(long epoch, WrittenSample sample)
    {
        if (_isLastRead || _runs.Count == 0 || _runs[^1].Epoch != epoch)
        {
            _isLastRead = false;
            _runs.Add((epoch, []));
        }

        _runs[^1].Samples.Add(sample);
        Count++;
    }

    /// <summary>Returns the samples from one epoch until before another, which has begun; null if they are no longer listed. The lists do not change.</summary>
    public List<WrittenSample>[]? RunsBetween(long firstEpoch, long endEpoch)
    {
        if (firstEpoch < FirstEpoch)
        {
            return null;
        }

        _isLastRead |= _runs is [.., var last] && last.Epoch < endEpoch;
        return [.. _runs.Where(run => run.Epoch >= firstEpoch && run.Epoch < endEpoch).Select(run => run.Samples)];
    }

    public void ForgetBefore(long epoch)
    {
        FirstEpoch = Math.Max(FirstEpoch, epoch);
        _runs.RemoveAll(run => run.Epoch < FirstEpoch);
        _isLastRead = true; // the last may be another now
        Count = _runs.Sum(run => run.Samples.Count);
    }

    /// <summary>Forgets the older half of the epochs, or ends the watch if it has only one.</summary>
    public void Shrink() => ForgetBefore(_runs.Count > 1 ? _runs[(_runs.Count / 2) - 1].Epoch + 1 : long.MaxValue);
}
