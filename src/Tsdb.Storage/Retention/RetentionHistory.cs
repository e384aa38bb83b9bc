using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Retention;

/// <summary>This node's limits during the last grace period. A primary decides to remove what all limits of a scope expire. Safe for concurrent use.</summary>
/// <remarks>Changes are saved later, by <see cref="Save"/>: a shortening that a crash keeps out of the file is found again at the next startup.</remarks>
internal sealed class RetentionHistory
{
    private static readonly TimeSpan LoadTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan MinClockStep = TimeSpan.FromSeconds(2);

    // A downtime that may be a clock jump still counts a little, so that a program that runs rarely and briefly reaches the deadline.
    private static readonly TimeSpan DoubtfulDowntime = TimeSpan.FromHours(1);

    private readonly IFileSystem _files;
    private readonly string _path;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new(); // guards all changes; taken after the locks of tenants and policies
    private volatile RemovalPolicy _policy;
    private ImmutableDictionary<RetentionScope, RetentionLimit> _recorded = []; // the limits in force, and those of the last run that are not set again yet
    private Func<RetentionScope, bool>? _hasData; // null until started
    private FormerLimit[] _loaded = [];
    private DateTimeOffset _written;
    private DateTimeOffset _now; // the system time at _advancedAt
    private long _advancedAt;
    private long _startedAt;
    private bool _isUnsaved;
    private bool? _listsSizeLimits; // null without a file
    private volatile int _extensions; // raised after _policy is replaced

    /// <summary>Reads the history of a data directory.</summary>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public RetentionHistory(IFileSystem files, string directory, GracePeriods grace, RetentionClock clock, TimeProvider time, ILogger log)
    {
        (_files, _path, _time, Grace, Clock) = (files, Path.Combine(directory, RetentionFile.Name), time, grace, clock);
        (_now, _advancedAt) = (time.GetUtcNow(), time.GetTimestamp());
        _policy = new RemovalPolicy([], [], clock);
        try
        {
            if (files.FileExists(_path))
            {
                var stored = RetentionFile.Decode(files.ReadWhole(_path), _path);
                (_written, _recorded, _loaded) = (stored.Written, stored.Limits, [.. stored.Former]);
                _listsSizeLimits = stored.ListsSizeLimits;
            }
        }
        catch (CorruptionException corruption)
        {
            RetentionLog.Corrupt(log, corruption.Message);
            (_isUnsaved, _listsSizeLimits) = (true, true); // so that every limit counts as new
        }
    }

    public RetentionClock Clock { get; }

    public GracePeriods Grace { get; }

    /// <summary>The names that the server has given to tenants, for messages.</summary>
    public ConcurrentDictionary<TenantId, string> TenantNames { get; } = [];

    /// <summary>The current state. Each change replaces it.</summary>
    public RemovalPolicy Policy => _policy;

    /// <summary>Counts the changes that may keep more than before.</summary>
    public int Extensions => _extensions;

    /// <summary>Older raw samples may be removed from every series, wherever they are stored.</summary>
    public long OldestKeptNs => _policy.After(0).OldestKeptNs;

    /// <summary>The time that deadlines are compared with. Only <see cref="Advance"/> moves it, so a clock jump is noticed before it ends a period.</summary>
    public DateTimeOffset Now
    {
        get
        {
            lock (_gate)
            {
                return _now;
            }
        }
    }

    public string NameOf(TenantId tenant) => TenantNames.GetValueOrDefault(tenant) ?? $"{tenant.Value:x8}";

    /// <summary>Supplies the size limit of the last run, if its release may not have recorded it. Call before the first limit is set.</summary>
    /// <param name="mayBeOlder">False if release 0.7.0 or a later one has created the directory. Without a file, it then had no limit.</param>
    /// <param name="maxBytes">The limit that the last run presumably had.</param>
    public void PresumeSizeLimit(bool mayBeOlder, long maxBytes)
    {
        lock (_gate)
        {
            if (_listsSizeLimits ?? !mayBeOlder)
            {
                return;
            }

            var limit = new RetentionLimit(period: null) { MaxBytes = maxBytes };
            _recorded = limit.IsUnlimited ? _recorded : _recorded.SetItem(new SizeScope(), limit);
            (_isUnsaved, _listsSizeLimits) = (true, true);
        }
    }

    /// <summary>Resumes the stored grace periods. Call once after recovery, before anything is removed.</summary>
    /// <param name="hasData">Returns true if a scope has any series. Without one, a shortening needs no grace period.</param>
    public void Start(Func<RetentionScope, bool> hasData)
    {
        lock (_gate)
        {
            (_hasData, _startedAt) = (hasData, _time.GetTimestamp());
            TimeSpan downtime = _now - _written;
            bool isDoubtful = downtime > DoubtfulDowntime && (downtime > RetentionClock.Margin || Clock.WasUntrustedSince(long.MinValue));
            TimeSpan uncounted = downtime < TimeSpan.Zero ? downtime : isDoubtful ? downtime - DoubtfulDowntime : TimeSpan.Zero;
            SetFormer(_loaded.Select(former => former.Shift(uncounted)).Concat(_policy.Former.Where(former => hasData(former.Scope))));
            _isUnsaved |= _loaded.Length > 0;
            _loaded = [];
        }
    }

    /// <summary>Puts a limit in force. If it may expire more than the previous one, that one starts its grace period.</summary>
    public void Set(RetentionScope scope, RetentionLimit limit)
    {
        lock (_gate)
        {
            RetentionLimit previous = _recorded.GetValueOrDefault(scope, RetentionLimit.Unlimited);
            bool isShorter = !limit.Covers(previous);
            bool isChanged = isShorter || !previous.Covers(limit);
            if (!isChanged && (limit.IsUnlimited || _policy.Limits.ContainsKey(scope)))
            {
                return;
            }

            FollowClock();
            FormerLimit[] added = isShorter && _hasData?.Invoke(scope) != false ? [new FormerLimit(scope, previous, _now)] : [];
            _isUnsaved |= isChanged;
            _recorded = limit.IsUnlimited ? _recorded.Remove(scope) : _recorded.SetItem(scope, limit);
            SetFormer(_policy.Former.Concat(added), limit.IsUnlimited ? _policy.Limits.Remove(scope) : _policy.Limits.SetItem(scope, limit));
            _extensions += previous.Covers(limit) ? 0 : 1;
        }
    }

    /// <summary>Puts the limits of samples, rollups and size in force.</summary>
    public void Set(RetentionSettings settings)
    {
        settings.Limits.ToList().ForEach(limit => Set(limit.Key, limit.Value));
        Set(new SizeScope(), new RetentionLimit(period: null) { MaxBytes = settings.MaxBytes });
    }

    /// <summary>Counts every limit as new, because the former limits of some data are unknown.</summary>
    public void Restart()
    {
        lock (_gate)
        {
            FollowClock();
            SetFormer(_recorded.Keys.Select(scope => new FormerLimit(scope, RetentionLimit.Unlimited, _now)));
            _extensions++;
        }
    }

    /// <summary>Ends the grace periods that are over.</summary>
    /// <param name="isClosing">True if no more limits will be set.</param>
    public void Advance(bool isClosing = false)
    {
        lock (_gate)
        {
            FollowClock();

            // The limits of tenants and of a cluster's policies are set after the engine has opened. Until then their absence is not a change.
            if (_recorded.Count > _policy.Limits.Count && (isClosing || _time.GetElapsedTime(_startedAt) >= LoadTimeout))
            {
                (_recorded, _isUnsaved) = (_policy.Limits, true);
            }

            SetFormer(_policy.Former);
            _isUnsaved |= !_policy.Former.IsEmpty && (isClosing || _now - _written >= SaveInterval);
        }
    }

    /// <summary>Ends all grace periods, or only those of local data.</summary>
    public void End(bool includesTiered)
    {
        lock (_gate)
        {
            SetFormer(includesTiered ? [] : _policy.Former.Select(former => former with { IsTieredOnly = true }));
        }
    }

    /// <summary>Encodes the running grace periods for an engine that receives data of this one; null if there are none.</summary>
    public byte[]? Export()
    {
        lock (_gate)
        {
            FollowClock();
            FormerLimit[] moved = [.. _policy.Former.Where(former => former.Scope is not SizeScope)];
            return moved is [] ? null : new RetentionFile(_now, [], moved).Encode();
        }
    }

    /// <summary>Durably adds the grace periods of <see cref="Export"/>, with the time that they have left.</summary>
    /// <exception cref="IOException">The file could not be written.</exception>
    public void Import(ReadOnlySpan<byte> exported)
    {
        var source = RetentionFile.Decode(exported, "the retention history of the move's source");
        lock (_gate)
        {
            FollowClock();
            SetFormer(_policy.Former.Concat(source.Former.Select(added => added.Shift(_now - source.Written)).Where(added => !_policy.Former.Any(own =>
                own.Scope == added.Scope && own.Limit.Covers(added.Limit) && own.Since + MinClockStep >= added.Since && !own.IsTieredOnly))));
            _extensions++;
            Save();
        }
    }

    /// <summary>Writes the file if anything has changed. A new directory has none until it gets a limit.</summary>
    /// <exception cref="IOException">The file could not be written.</exception>
    public void Save()
    {
        lock (_gate)
        {
            if (_isUnsaved)
            {
                _files.ReplaceListed(_path, new RetentionFile(_now, _recorded, _policy.Former) { ListsSizeLimits = true }.Encode());
                (_written, _isUnsaved) = (_now, false);
            }
        }
    }

    // A step of the system clock moves the deadlines with it. So does the time during which retention ignores a jump: it hides more once it accepts it.
    private void FollowClock()
    {
        bool isPaused = !_policy.Former.IsEmpty && Clock.WasUntrustedSince(_advancedAt);
        (DateTimeOffset now, long at) = (_time.GetUtcNow(), _time.GetTimestamp());
        TimeSpan step = now - _now - (isPaused ? TimeSpan.Zero : _time.GetElapsedTime(_advancedAt, at));
        (_now, _advancedAt) = (now, at);
        if (isPaused || step.Duration() >= MinClockStep)
        {
            _policy = _policy.Shift(step);
            _isUnsaved |= !isPaused && !_policy.Former.IsEmpty;
        }
    }

    // A former limit that its successor covers is not needed: if that one is shortened, it gets a later deadline.
    private void SetFormer(IEnumerable<FormerLimit> limits, ImmutableDictionary<RetentionScope, RetentionLimit>? inForce = null)
    {
        ImmutableArray<FormerLimit> running =
        [
            .. from former in limits
               where Grace.EndOf(former) > _now && _recorded.TryGetValue(former.Scope, out RetentionLimit? successor) && !successor.Covers(former.Limit)
               orderby former.Since
               select former,
        ];
        bool isChanged = !running.SequenceEqual(_policy.Former);
        if (isChanged || inForce is not null)
        {
            _isUnsaved |= isChanged;
            _policy = new RemovalPolicy(inForce ?? _policy.Limits, running, Clock);
        }
    }
}
