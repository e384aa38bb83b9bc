using System.Diagnostics;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Tests.Silences;
using Tsdb.Monitoring.Webhooks;
using Tsdb.Rules;
using Tsdb.Testing.Samples;

namespace Tsdb.Monitoring.Tests.Notifying;

/// <summary>Silences and the interval of groups.</summary>
public sealed class WebhookQueueTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    // +a fires or is resent, -a resolves or is resent, (a silences it, ) ends the silence, a number waits that many minutes, and . delivers.
    // In the result, | separates the deliveries, and ? is an alert that is counted but not listed.
    [TestCase("(a +a . -a . ) -a .", ExpectedResult = "||")]
    [TestCase("(a +a . ) +a . +a . -a .", ExpectedResult = "|+a||-a")]
    [TestCase("+a . (a 300 +a . -a . +a . -a .", ExpectedResult = "+a||-a||")]
    [TestCase("+a . (a +a . ) +a .", ExpectedResult = "+a||+a")]
    [TestCase("+a -a +a (a . ) +a .", ExpectedResult = "|+a")]
    [TestCase("+a . -a +a -a +a (a . -a ) -a .", ExpectedResult = "+a|-a|")]
    [TestCase("+a +b . (a -b .", ExpectedResult = "+a+b|-b?")]
    [TestCase("(a +a +b . -b .", ExpectedResult = "+b|-b")]
    [TestCase("(a +a 600 +b ) -a .", ExpectedResult = "+b")]
    public string Silence_AnyHistory_PassesOnlyTheEndOfWhatWasAnnounced(string script) => Run(script, "", intervalMinutes: 0);

    [TestCase("", "+a . +b . 4 . 1 .", ExpectedResult = "+a|||+b+a")]
    [TestCase("", "+a . -a +a -a +a -a . 5 . +a .", ExpectedResult = "+a||-a|+a")]
    [TestCase("", "+a -a .", ExpectedResult = "+a -a")]
    [TestCase("", "+a . +b -b (b 5 .", ExpectedResult = "+a|")]
    [TestCase("", "+a (a . ) +a .", ExpectedResult = "|+a")]
    [TestCase("", "+a . +b +X .", ExpectedResult = "+a|+X")]
    [TestCase("format=ntfy,", "+a +X . +b +Y . 5 .", ExpectedResult = "+a+X||+b+Y")]
    [TestCase("group=alert,", "+a . +b -a . 5 .", ExpectedResult = "+a|+b|-a")]
    public string Interval_AnyHistory_DelaysAllButTheFirstMessageOfAGroup(string options, string script) => Run(script, options, intervalMinutes: 5);

    // Allocation is exact where time is noisy. The times are printed.
    [TestCase("{alertname=Warm,room=#}", 1000)]
    [TestCase("{alertname=~W.*,room=~#(x.*)?}", 100)]
    public void Silences_TenTimesTheAlerts_CostTenTimesAsMuch(string pattern, int quickCount)
    {
        int silenced = TestSize.Of(quickCount, full: 1000);
        var silences = new SettableSilences();
        silences.Mute(Enumerable.Range(0, silenced).Select(i => pattern.Replace("#", $"{i}", StringComparison.Ordinal)));
        Measure(5000);

        Assert.That(Measure(5000) / (5000.0 - silenced) * 1.2, Is.GreaterThan(Measure(50_000) / (50_000.0 - silenced)));

        long Measure(int count)
        {
            QueuedAlert[] alerts = [.. Enumerable.Range(0, count).Select(i => Alert("Warm", $"{i}", Start, end: null))];
            WebhookQueue queue = Create("", intervalMinutes: 0, silences);
            (long bytes, long started, int sent) = (GC.GetAllocatedBytesForCurrentThread(), Stopwatch.GetTimestamp(), 0);
            foreach (QueuedAlert[] part in alerts.Chunk(5000))
            {
                queue.Add(part, Start);
                sent += Deliver(queue, Start).Sum(batch => batch.Alerts.Length);
            }

            bytes = GC.GetAllocatedBytesForCurrentThread() - bytes;
            TestContext.Out.WriteLine($"{count} alerts: {Stopwatch.GetElapsedTime(started).TotalMilliseconds:0} ms, {bytes} bytes");
            Assert.That(sent, Is.EqualTo(count - silenced));
            return bytes;
        }
    }

    private static WebhookQueue Create(string options, int intervalMinutes, SettableSilences silences) =>
        new(new WebhookOptions("hook", WebhookConfig.Parse($"{options}http://localhost/a"), [""], TimeSpan.Zero, TimeSpan.FromHours(4), () => "")
        {
            GroupInterval = TimeSpan.FromMinutes(intervalMinutes),
            Silences = silences,
        });

    private static QueuedAlert Alert(string name, string room, DateTimeOffset start, DateTimeOffset? end)
    {
        var labels = LabelSet.Of(("alertname", name), ("room", room));
        return new("", new AlertNotification(labels, new Dictionary<string, string>(), start, end ?? start.AddHours(1), end is not null, ""))
        {
            GroupLabels = LabelSet.Of(("alertname", name)),
        };
    }

    private static IEnumerable<WebhookBatch> Deliver(WebhookQueue queue, DateTimeOffset now)
    {
        while (queue.Peek(1000, listsUnchanged: true, now) is { } batch)
        {
            queue.Complete(batch, batch.Alerts.Length, isAccepted: true, now);
            yield return batch;
        }
    }

    private static string Describe(WebhookBatch batch) =>
        string.Concat(batch.Alerts.Select(one => (one.Alert.IsResolved ? "-" : "+") + one.Alert.Labels["room"])) + new string('?', batch.Unlisted);

    // Rooms in capitals have a rule of their own.
    private static string Run(string script, string options, int intervalMinutes)
    {
        var silences = new SettableSilences();
        WebhookQueue queue = Create(options, intervalMinutes, silences);
        Dictionary<char, QueuedAlert> last = [];
        List<string> heard = [];
        DateTimeOffset now = Start;
        foreach (string step in script.Split(' '))
        {
            now = now.AddSeconds(1);
            switch (step)
            {
                case [var sign and ('+' or '-'), var room]:
                    if (!last.TryGetValue(room, out QueuedAlert? known) || known.Alert.IsResolved != (sign == '-'))
                    {
                        last[room] = Alert(char.IsUpper(room) ? "Wet" : "Warm", $"{room}", sign == '-' ? known!.Alert.StartsAt : now, sign == '-' ? now : null);
                    }

                    queue.Add([last[room] with { }], now);
                    break;
                case ['(', var room]:
                    silences.Mute($"room={room}");
                    break;
                case ")":
                    silences.Mute();
                    break;
                case ".":
                    heard.Add(string.Join(' ', Deliver(queue, now).Select(Describe)));
                    break;
                default:
                    now = now.AddMinutes(int.Parse(step, System.Globalization.CultureInfo.InvariantCulture));
                    break;
            }
        }

        return string.Join('|', heard);
    }
}
