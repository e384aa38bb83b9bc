using Tsdb.Model.Time;
using Tsdb.Storage.Changes;
using Tsdb.Storage.Retention;

namespace Tsdb.Storage.Compaction;

/// <summary>Changes the default retention and the size limit of a running engine. Used by one caller at a time.</summary>
internal sealed class RetentionChanger(RetentionPolicy visible, CompactionWorker compaction, ChangeJournal changes)
{
    /// <summary>Applies settings that have the same rules as before. A shorter period starts a grace period, as it does at startup.</summary>
    public void Apply(RetentionSettings settings)
    {
        compaction.Decider.Change(settings); // first, so that no older sample is accepted while a decision may still remove it
        visible.SetDefault(settings.Limits[new SamplesScope()].Period);
        changes.Record(TimeRange.All);
        compaction.Picker.Adapt(visible.Longest, settings.MaxBytes);
        compaction.Grace.Save();
    }
}
