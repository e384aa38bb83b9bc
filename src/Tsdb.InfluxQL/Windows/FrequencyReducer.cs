using System.Runtime.InteropServices;
using System.Text;
using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Windows;

/// <summary><c>distinct</c>, its count, and <c>mode</c>.</summary>
internal sealed class FrequencyReducer(ReducerSetup setup, string function) : Reducer<FrequencyReducer.Tallies>(setup)
{
    private const int EntryBytes = 120; // with the slack of a growing table
    private const int MaxCountedCodes = 1024;

    protected override bool KeepsOrder => true;

    protected override void Add(ref Tallies? state, SourceSeries series, Run run)
    {
        long knownBytes = (state ??= new Tallies()).SizeBytes;
        ColumnVector values = run.Values;
        if (values.Type == FieldType.Text && values.Strings!.Count <= Math.Min(run.Length, MaxCountedCodes))
        {
            AddByCode(state, run.TimesNs, values);
        }
        else
        {
            for (int i = 0; i < run.Length; i++)
            {
                (values.TypeAt(i) == FieldType.Text ? ref state.Of(values.TextAt(i)) : ref state.Of(values[i])).Add(run.TimesNs[i], 1);
            }
        }

        if (state.SizeBytes > knownBytes)
        {
            Context.Budget.Take(state.SizeBytes - knownBytes);
        }
    }

    protected override void Emit(Tallies state, long startNs, List<Point> results)
    {
        if (function == CallPlan.CountDistinct)
        {
            results.Add(new Point(startNs, FieldValue.From(state.Count)));
            return;
        }

        Context.Budget.Take(2 * (state.SizeBytes - (state.Count * EntryBytes))); // the decoded strings
        Comparer<FieldValue> byValue = Comparer<FieldValue>.Create(Operators.Compare);
        KeyValuePair<FieldValue, Tally>[] values = [.. state.All().OrderBy(entry => entry.Value.FirstNs).ThenBy(entry => entry.Key, byValue)];
        if (function == "distinct")
        {
            results.AddRange(values.Select(entry => new Point(startNs, entry.Key)));
            return;
        }

        // Among the most frequent values the earliest wins. As in InfluxDB, it is the least if no value repeats, and true among Booleans.
        long most = values.Max(entry => entry.Value.Count);
        FieldValue[] modes = [.. values.Where(entry => entry.Value.Count == most).Select(entry => entry.Key)];
        results.Add(new Point(startNs, modes[0].Type == FieldType.Bool ? modes.Max(byValue) : most == 1 ? modes.Min(byValue) : modes[0]));
    }

    // Looks up each string of the dictionary once.
    private static void AddByCode(Tallies state, ReadOnlySpan<long> timesNs, in ColumnVector values)
    {
        Span<(int FirstRow, int Count)> uses = stackalloc (int, int)[values.Strings!.Count];
        uses.Clear();
        ReadOnlySpan<long> codes = values.Bits;
        for (int row = codes.Length - 1; row >= 0; row--)
        {
            ref (int FirstRow, int Count) use = ref uses[(int)codes[row]];
            use.FirstRow = row;
            use.Count++;
        }

        for (int code = 0; code < uses.Length; code++)
        {
            if (uses[code].Count > 0)
            {
                state.Of(values.Strings[code]).Add(timesNs[uses[code].FirstRow], uses[code].Count);
            }
        }
    }

    /// <summary>The occurrences of one value.</summary>
    internal record struct Tally(long FirstNs, long Count)
    {
        public void Add(long timeNs, int count) => this = new Tally(Count == 0 ? timeNs : Math.Min(FirstNs, timeNs), Count + count);
    }

    /// <summary>The values of one window. Strings stay UTF-8.</summary>
    internal sealed class Tallies
    {
        private Dictionary<FieldValue, Tally>? _others;
        private Dictionary<byte[], Tally>.AlternateLookup<ReadOnlySpan<byte>>? _strings;

        public long Count => (_others?.Count ?? 0) + (_strings?.Dictionary.Count ?? 0);

        public long SizeBytes { get; private set; }

        public ref Tally Of(FieldValue value)
        {
            ref Tally tally = ref CollectionsMarshal.GetValueRefOrAddDefault(_others ??= [], value, out bool exists);
            SizeBytes += exists ? 0 : EntryBytes;
            return ref tally;
        }

        public ref Tally Of(ReadOnlySpan<byte> text)
        {
            _strings ??= new Dictionary<byte[], Tally>(BytesComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();
            ref Tally tally = ref CollectionsMarshal.GetValueRefOrAddDefault(_strings.Value, text, out bool exists);
            SizeBytes += exists ? 0 : EntryBytes + text.Length;
            return ref tally;
        }

        public IEnumerable<KeyValuePair<FieldValue, Tally>> All() =>
            (_strings?.Dictionary ?? []).Select(entry => KeyValuePair.Create(FieldValue.From(Encoding.UTF8.GetString(entry.Key)), entry.Value))
                .Concat(_others ?? []);
    }
}
