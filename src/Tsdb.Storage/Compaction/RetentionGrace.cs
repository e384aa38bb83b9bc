using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Compaction;

/// <summary>Runs the grace periods of shortened retentions: saves them, warns of what they keep, and ends them. Safe for concurrent use.</summary>
/// <param name="history">The limits.</param>
/// <param name="survey">Measures the hidden data.</param>
/// <param name="files">Recognizes a full disk.</param>
/// <param name="writeFailures">Returns the errors that currently keep the WAL or flushes from writing.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The server log.</param>
internal sealed class RetentionGrace(
    RetentionHistory history, GraceSurvey survey, IFileSystem files, Func<IEnumerable<Exception?>> writeFailures, TimeProvider time, ILogger log)
{
    private const int MaxNamedSettings = 5;

    private static readonly TimeSpan SurveyInterval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromHours(1);

    private readonly Lock _gate = new(); // guards the fields; taken before the history's lock
    private volatile RetentionGraceStatus _last = RetentionGraceStatus.None;
    private (object Limits, int Former)? _surveyed; // the state that _last describes, apart from deadlines that move with the clock
    private long _surveyedAt;
    private long? _warnedAt;
    private bool _isSaveFailing;

    public RetentionHistory History => history;

    /// <summary>True while a full disk keeps the WAL or flushes from writing.</summary>
    public bool IsOutOfSpace => writeFailures().Any(IsDiskFull);

    /// <summary>The result of the last survey.</summary>
    public RetentionGraceStatus Last => _last;

    /// <summary>True if a period is running whose data has not been measured.</summary>
    public bool IsUnsurveyed
    {
        get
        {
            lock (_gate)
            {
                return !history.Policy.Former.IsEmpty && _surveyed != StateOf(history.Policy);
            }
        }
    }

    /// <summary>Brings the periods up to date, and warns if that is due. Call before data is removed.</summary>
    public void Review()
    {
        lock (_gate)
        {
            history.Advance();
            foreach (Exception? failure in writeFailures())
            {
                EndIfDiskFull(failure);
            }

            Save();
            if (_surveyed != StateOf(history.Policy) || time.GetElapsedTime(_surveyedAt) >= SurveyInterval || _last.Deadline <= history.Now)
            {
                _ = Read();
            }
        }
    }

    /// <summary>Measures the hidden data now.</summary>
    public RetentionGraceStatus Read()
    {
        lock (_gate)
        {
            history.Advance();
            (object, int) state = StateOf(history.Policy);
            RetentionGraceStatus status = _last = survey.Run();
            (_warnedAt, _surveyed, _surveyedAt) = (_surveyed == state ? _warnedAt : null, state, time.GetTimestamp());
            if (status.Deadline is { } deadline && (_warnedAt is not { } at || time.GetElapsedTime(at) >= WarningInterval))
            {
                _warnedAt = _surveyedAt;
                string others = status.Settings.Count > MaxNamedSettings ? $" and {status.Settings.Count - MaxNamedSettings} more" : "";
                RetentionLog.Hidden(log, status.Samples, status.Bytes, deadline, string.Join(", ", status.Settings.Take(MaxNamedSettings)) + others);
            }

            return status;
        }
    }

    /// <summary>Ends all periods.</summary>
    public void End()
    {
        if (!history.Policy.Former.IsEmpty)
        {
            RetentionLog.EndedOnRequest(log, survey.Run().Samples);
            history.End(includesTiered: true);
        }
    }

    /// <summary>Ends the periods of local data if a full disk caused a failure. Deleting tiered blocks would free too little to justify it.</summary>
    public void EndIfDiskFull(Exception? failure)
    {
        lock (_gate)
        {
            if (IsDiskFull(failure) && history.Policy.Former.Any(former => !former.IsTieredOnly))
            {
                RetentionLog.EndedByFullDisk(log);
                history.End(includesTiered: false);
                _surveyed = null;
            }
        }
    }

    /// <summary>Saves the periods. Expiry continues if that fails: the operator may have shortened the retention because the disk is full.</summary>
    public void Save()
    {
        lock (_gate)
        {
            try
            {
                history.Save();
                _isSaveFailing = false;
            }
            catch (IOException failure)
            {
                if (!_isSaveFailing)
                {
                    RetentionLog.NotSaved(log, failure.Message);
                }

                _isSaveFailing = true;
                EndIfDiskFull(failure);
            }
        }
    }

    /// <summary>Saves the periods and the clock for the next startup, and warns of a change that was too recent for a background round.</summary>
    public void Close()
    {
        history.Clock.Save(); // or the time since the last background round would count as downtime, and a day of it as a jump
        history.Advance(isClosing: true);
        Save();
        if (IsUnsurveyed)
        {
            _ = Read();
        }
    }

    private static (object Limits, int Former) StateOf(RemovalPolicy policy) => (policy.Limits, policy.Former.Length);

    /// <summary>Returns true if a full disk caused a failure.</summary>
    public bool IsDiskFull(Exception? failure) => failure?.GetBaseException() is IOException error && files.IsDiskFull(error);
}
