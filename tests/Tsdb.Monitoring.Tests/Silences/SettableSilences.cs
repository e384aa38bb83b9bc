using Tsdb.Monitoring.Silences;

namespace Tsdb.Monitoring.Tests.Silences;

/// <summary>Silences that a test sets, and that hold at any time.</summary>
internal sealed class SettableSilences : ISilences
{
    private volatile SilenceSet _set = SilenceSet.Empty;

    /// <summary>Replaces the silences with one for each list of matchers.</summary>
    public void Mute(params IEnumerable<string> matchers) =>
        _set = SilenceSet.Empty.After(new SilenceChange(
            [.. matchers.Select(text => new Silence(text, AlertMatchers.Parse(text), DateTimeOffset.MinValue, DateTimeOffset.MaxValue))], Removed: []));

    public SilenceSet Of(string tenant) => _set;

    public Task RefreshAsync() => Task.CompletedTask;
}
