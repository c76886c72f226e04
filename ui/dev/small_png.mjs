// Rewrites a screenshot as a PNG with 256 colours, which takes less than half the space.
import { deflateSync, gzipSync } from "node:zlib";

/** Runs in the browser: the most frequent colours, and for each pixel the index of the nearest one. */
async function indexed(base64) {
  const bitmap = await createImageBitmap(new Blob([Uint8Array.from(atob(base64), (c) => c.charCodeAt(0))]));
  const { width, height } = bitmap;
  const canvas = new OffscreenCanvas(width, height).getContext("2d");
  canvas.drawImage(bitmap, 0, 0);
  const pixels = new Uint32Array(canvas.getImageData(0, 0, width, height).data.buffer);
  const counts = new Map();
  for (const pixel of pixels) counts.set(pixel, (counts.get(pixel) ?? 0) + 1);
  const colours = [...counts.keys()].sort((a, b) => counts.get(b) - counts.get(a));
  const rgb = (pixel) => [pixel & 255, (pixel >> 8) & 255, (pixel >> 16) & 255];
  const distances = (palette, [r, g, b]) => palette.map((each) => Math.hypot(each[0] - r, each[1] - g, each[2] - b));
  const palette = [];
  for (const colour of colours) {
    // Otherwise the greys at the edges of letters fill the palette. Backgrounds are kept exactly.
    const wanted = counts.get(colour) > 5_000 || Math.min(...distances(palette, rgb(colour))) > 12;
    if (wanted && palette.length < 256) palette.push(rgb(colour));
  }
  const nearest = new Map();
  for (const colour of colours) {
    const all = distances(palette, rgb(colour));
    nearest.set(colour, all.indexOf(Math.min(...all)));
  }
  // A row of a PNG begins with its filter: 0 is none.
  const row = (y) => String.fromCharCode(0, ...pixels.slice(y * width, (y + 1) * width).map((p) => nearest.get(p)));
  return { width, height, palette: palette.flat(), rows: Array.from({ length: height }, (_, y) => row(y)).join("") };
}

const word = (number) => Buffer.from(new Uint32Array([number]).buffer).reverse();

function chunk(type, data) {
  const body = Buffer.concat([Buffer.from(type), data]);
  // Node 18 has no CRC-32 of its own, but gzip's trailer begins with it.
  return Buffer.concat([word(data.length), body, gzipSync(body).subarray(-8, -4).reverse()]);
}

/** `page` decodes the image. */
export async function smallPng(page, image) {
  const { width, height, palette, rows } = await page.evaluate(indexed, image.toString("base64"));
  return Buffer.concat([
    Buffer.from("\x89PNG\r\n\x1a\n", "latin1"),
    chunk("IHDR", Buffer.concat([word(width), word(height), Buffer.from([8, 3, 0, 0, 0])])), // 8 bits, with a palette
    chunk("PLTE", Buffer.from(palette)),
    chunk("IDAT", deflateSync(Buffer.from(rows, "latin1"), { level: 9 })),
    chunk("IEND", Buffer.alloc(0)),
  ]);
}
