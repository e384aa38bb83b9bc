using System.Globalization;
using Tsdb.Import.JsonLines;

namespace Tsdb.Ingest.Tests.Importing;

public sealed class JsonNumbersTests
{
    [Test]
    public void TryReadValue_AnyCountOfDecimals_ReadsWhatTheRuntimeReads([Values("]", ",1,2,3,4,5,6]")] string after)
    {
        var random = new Random(1);
        for (int i = 0; i < 50_000; i++)
        {
            string number = $"{random.Next(1 << random.Next(12))}.{random.GetString(i % 2 == 0 ? "0123456789" : "09", random.Next(1, 26))}";
            int at = 0;

            bool isRead = JsonNumbers.TryReadValue(System.Text.Encoding.ASCII.GetBytes(number + after), ref at, out double value);

            Assert.That((isRead, at, value), Is.EqualTo((true, number.Length, double.Parse(number, CultureInfo.InvariantCulture))), number);
        }
    }
}
